package docs_test

import (
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// step is a command of a page with the output and the exit code that the page shows.
type step struct {
	command, exit string
	output        []string
}

// succeeds returns a step that must succeed, and must print these lines.
func succeeds(command string, output ...string) step { return step{command, "0", output} }

// codeBlock matches a fenced or an indented block, and the comment before it that says why no test runs it.
var codeBlock = regexp.MustCompile(
	`(?m)(^<!-- not run: \w.* -->\n+)?(?:` + "^```([a-z]*)\n((?s:.*?))^```" + `|((?:^ {4}.*\n)+))`)

// steps returns the commands of a page in their order. An sh block is one step. In a console block or an indented
// block, each prompt is a step, or each line if the block has no prompts. The exit code is 0 unless the next command is
// `echo $?`.
func steps(page string) (all []step) {
	for _, m := range codeBlock.FindAllStringSubmatch(page, -1) {
		exempt, language, indented, text := m[1] != "", m[2], m[4] != "", strings.TrimSpace(m[3]+m[4])
		switch {
		case exempt:
		case language == "sh", language == "bash":
			all = append(all, succeeds(text))
		case strings.HasPrefix(text, "$ "):
			for _, prompt := range strings.Split("\n"+text, "\n$ ")[1:] {
				if lines := strings.Split(prompt, "\n"); lines[0] == "echo $?" {
					all[len(all)-1].exit = lines[1]
				} else {
					all = append(all, succeeds(lines[0], lines[1:]...))
				}
			}
		case language == "console", indented:
			for line := range strings.Lines(text) {
				all = append(all, succeeds(strings.TrimSpace(line)))
			}
		}
	}
	return all
}

func TestStepsAreFound(t *testing.T) {
	const page = "```sh\na\nb\n```\n```yaml\nkey:\n    inner: 1\n```\n\n    c\n    d\n\n" +
		"<!-- not run: a reason -->\n\n    exempt\n\n<!-- not run: a reason -->\n```sh\nexempt\n```\n" +
		"<!-- not run: -->\n```console\ne\n```\n```console\n$ f\nrefused\n$ echo $?\n5\n```\n"
	want := []step{succeeds("a\nb"), succeeds("c"), succeeds("d"), succeeds("e"), {"f", "5", []string{"refused"}}}
	if got := steps(page); !reflect.DeepEqual(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// varying matches what differs between runs: times, ages, shares, free ports and the random ends of node names.
var varying = regexp.MustCompile(
	`\d{4}-\d\d-\d\d.[\d:]{8}Z|\b(\d+m)?\d+s\b|\d+\.\d+( ?%|x)|:\d{5}\b|-[0-9a-f]{8}\b`)

func normalize(line string) string {
	return varying.ReplaceAllString(strings.Join(strings.Fields(line), " "), "N")
}

// shows reports whether the output has these lines in this order, perhaps among others. "…" matches any text.
func shows(output string, lines []string) bool {
	got := strings.Split(output, "\n")
	for _, line := range lines {
		if line == "…" {
			continue
		}
		want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(normalize(line)), "…", ".*") + "$")
		for len(got) > 0 && !want.MatchString(normalize(got[0])) {
			got = got[1:]
		}
		if len(got) == 0 {
			return false
		}
		got = got[1:]
	}
	return true
}

func TestOutputIsCompared(t *testing.T) {
	const got = "RING   HEALTHY  AGE\ningester  8/9  12s\ndone\n"
	for shown, want := range map[string]bool{
		"RING HEALTHY AGE\ningester 8/9 3s": true,
		"…\ningester …\n…":                  true,
		"ingester 9/9 3s":                   false,
		"ingester 8/9":                      false,
		"done\nRING HEALTHY AGE":            false,
	} {
		if shows(got, strings.Split(shown, "\n")) != want {
			t.Errorf("%q in %q: got %v, want %v", shown, got, !want, want)
		}
	}
}
