// Package ringtest provides text scripts and random rings for tests.
package ringtest

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/script"
)

// Command is one step of a script.
type Command struct {
	// Name is the first word of the line, Args the others that are not
	// options, Options those of the form key=value (a bare -key is "true").
	Name    string
	Args    []string
	Options map[string]string
	// Body contains the lines of input.
	Body []string
}

// Arg returns the nth argument, "" if it is missing.
func (c Command) Arg(n int) string {
	if n < len(c.Args) {
		return c.Args[n]
	}
	return ""
}

// ParseLine reads a command line.
func ParseLine(line string) Command {
	c := Command{Options: map[string]string{}}
	for n, word := range strings.Fields(line) {
		key, value, option := strings.Cut(word, "=")
		switch {
		case n == 0:
			c.Name = word
		case option:
			c.Options[key] = value
		case strings.HasPrefix(word, "-") && len(word) > 1:
			c.Options[word[1:]] = "true"
		default:
			c.Args = append(c.Args, word)
		}
	}
	return c
}

// RunScripts runs every script that matches pattern, see package script. newWorld
// returns a function that executes the commands of one script.
func RunScripts(t *testing.T, pattern string, newWorld func() func(Command) string) {
	t.Helper()
	script.Run(t, pattern, func(*testing.T) func([]string) string {
		run := newWorld()
		return func(args []string) string {
			var body []string
			if last := args[len(args)-1]; strings.ContainsAny(last, " \n") {
				args, body = args[:len(args)-1], strings.Split(last, "\n")
			}
			c := ParseLine(strings.Join(args, " "))
			c.Body = body
			return run(c)
		}
	})
}
