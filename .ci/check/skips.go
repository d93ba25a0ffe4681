package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

func checkSkips(allowedFile string, logs []string) error {
	allowed, err := os.ReadFile(allowedFile)
	if err != nil {
		return err
	}
	ran := map[string]bool{}
	for _, log := range logs {
		text, err := os.ReadFile(log)
		if err != nil {
			return err
		}
		addResults(ran, string(text))
	}
	if len(ran) == 0 {
		return errors.New("the logs name no test")
	}
	for _, test := range slices.Sorted(maps.Keys(ran)) {
		if !ran[test] && !strings.Contains("\n"+string(allowed), "\n"+test+" ") {
			err = errors.Join(err, fmt.Errorf("%s never ran: give it a step, or a reason in .ci/skips", test))
		}
	}
	return err
}

// addResults records for each "package test" of a log whether it has run, here or earlier.
func addResults(ran map[string]bool, log string) {
	tests := map[string]bool{} // of the package that the next closing line names
	for line := range strings.Lines(log) {
		switch words := strings.Fields(line); {
		case len(words) < 3:
		case words[0] == "---" && slices.Contains([]string{"PASS:", "FAIL:", "SKIP:"}, words[1]):
			tests[words[2]] = words[1] != "SKIP:"
		case strings.HasPrefix(line, "ok  \t"), strings.HasPrefix(line, "FAIL\t"):
			for test, hasRun := range tests {
				key := strings.TrimPrefix(words[1], "github.com/ringctl/ringctl/") + " " + test
				ran[key] = ran[key] || hasRun
			}
			clear(tests)
		}
	}
}
