package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// UsageError reports a mistake on the command line.
func UsageError(format string, args ...any) error {
	return &model.Error{Code: model.CodeUsage, Err: fmt.Errorf(format, args...)}
}

// MatchUsage checks the number of arguments against the usage line: brackets mark optional arguments, dots repeated
// ones.
func MatchUsage(c *cobra.Command, args []string) error {
	var names, required []string
	repeated := false
	for _, w := range strings.Fields(c.Use)[1:] {
		name := strings.Trim(w, "[]")
		if strings.HasSuffix(name, "...") {
			name, repeated = strings.TrimSuffix(name, "..."), true
		}
		if w == strings.Trim(w, "[]") {
			required = append(required, name)
		}
		names = append(names, name)
	}
	e := &model.Error{Code: model.CodeUsage, Hint: "usage: " + strings.TrimSuffix(c.UseLine(), " [flags]")}
	switch {
	case len(args) < len(required):
		e.Err = fmt.Errorf("missing argument: %s", strings.Join(required[len(args):], " "))
	case !repeated && len(args) > len(names):
		e.Err = fmt.Errorf("unexpected argument %q", args[len(names)])
	default:
		return nil
	}
	return e
}

// First returns the first argument; "" if there is none.
func First(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

// Suggest replaces the hint of an error about an unknown name when similar names exist.
func Suggest(e *model.Error, name string, names []string) error {
	if near := humanize.Nearest(name, names); len(near) > 0 {
		e.Hint = "did you mean " + strings.Join(near, ", ") + "?"
	}
	return e
}
