package membership

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/script"
)

// interpreter executes the commands of a script and returns their output.
type interpreter func(cmd string, args args) string

// runScripts runs each script of a folder: around receives a function that runs it with an interpreter.
func runScripts(t *testing.T, dir string, around func(t *testing.T, play func(interpreter))) {
	t.Helper()
	script.RunInside(t, "testdata/"+dir+"/*.txt", func(t *testing.T, play func(func([]string) string)) {
		around(t, func(exec interpreter) { play(func(args []string) string { return exec(args[0], args[1:]) }) })
	})
}

// args are the arguments of a command: names and key=value pairs.
type args []string

func (a args) name(i int) string {
	if i < len(a) {
		return a[i]
	}
	return ""
}

func (a args) get(key, otherwise string) string {
	for _, s := range a {
		if v, ok := strings.CutPrefix(s, key+"="); ok {
			return v
		}
	}
	return otherwise
}

func (a args) num(key string, otherwise int) int {
	n, err := strconv.Atoi(a.get(key, strconv.Itoa(otherwise)))
	if err != nil {
		panic(fmt.Sprintf("%s: %v", key, err))
	}
	return n
}

func (a args) duration(key string, otherwise time.Duration) time.Duration {
	return duration(a.get(key, otherwise.String()))
}

func (a args) flag(key string, otherwise bool) bool {
	return a.get(key, strconv.FormatBool(otherwise)) == "true"
}

func duration(s string) time.Duration {
	d, err := time.ParseDuration(strings.TrimPrefix(s, "+"))
	if err != nil {
		panic(err)
	}
	return d
}

func tokens(s string) []uint32 {
	var out []uint32
	for part := range strings.SplitSeq(s, ",") {
		if part == "" {
			continue
		}
		n, err := strconv.ParseUint(part, 10, 32)
		if err != nil {
			panic(err)
		}
		out = append(out, uint32(n))
	}
	return out
}

// describe returns an instance in one line, with times relative to now.
func describe(inst ring.Instance, now time.Time) string {
	s := fmt.Sprintf("%s %s beat=%+ds tokens=%d", inst.ID, inst.State, inst.Timestamp-now.Unix(), len(inst.Tokens))
	if inst.RegisteredTimestamp != 0 {
		s += fmt.Sprintf(" registered=%+ds", inst.RegisteredTimestamp-now.Unix())
	}
	if inst.ReadOnlyUpdatedTimestamp != 0 {
		s += fmt.Sprintf(" readonly=%t", inst.ReadOnly)
	}
	if inst.Addr != "" && inst.Addr != inst.ID+":1" {
		s += " addr=" + inst.Addr
	}
	return s
}
