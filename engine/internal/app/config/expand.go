package config

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/drone/envsubst"
)

var (
	referenceStart = regexp.MustCompile(`^\$\{#?[\pL\d_]+[}:=,^/#%]`)
	withDefault    = regexp.MustCompile(`(?s)^\$\{(\w+)(:[-=?+]?|=)(.*)\}$`)
	substring      = regexp.MustCompile(`^\$\{\w+:\d{1,9}:\d{1,9}\}$`)
	// Lower case and digits are left out, because relabeling rules name the groups of a pattern as ${1} or ${name}.
	usualReference = regexp.MustCompile(`\$\{([A-Z_][A-Z\d_]*)[}:]`)
	comment        = regexp.MustCompile(`(^|\s)#.*`)
)

// findReference returns a line with a reference to a variable, or 0. It prefers a variable that is set, which shows
// that the text is meant as a reference, and is not part of a password.
func findReference(text string, lookup func(string) (string, bool)) (line int, isSet bool) {
	for i, content := range strings.Split(text, "\n") {
		for _, ref := range usualReference.FindAllStringSubmatch(comment.ReplaceAllString(content, ""), -1) {
			if _, ok := lookup(ref[1]); ok {
				return i + 1, true
			}
			line = cmp.Or(line, i+1)
		}
	}
	return line, false
}

// expandEnv replaces references to variables and the escapes $$, \\ and \/ as Tempo does, with one exception:
// ${VAR:text} has a default, where Tempo reads an offset. The error names each malformed reference.
func expandEnv(text string, lookup func(string) (string, bool)) (expanded string, warnings []string, err error) {
	x := expansion{lookup: lookup}
	expanded = x.text(text, 1, []string{`$$`, `\\`, `\/`})
	return expanded, x.warnings, errors.Join(x.problems...)
}

// expansion is one pass over a file. Its messages never quote a value, which may be a secret.
type expansion struct {
	lookup   func(string) (string, bool)
	warnings []string
	problems []error
}

func (x *expansion) malformed(line int) {
	x.problems = append(x.problems, fmt.Errorf("line %d: malformed reference to a variable; "+
		"write ${NAME} or ${NAME:-default}, or $${ for the text ${", line))
}

func (x *expansion) warn(line int, format string, args ...any) {
	x.warnings = append(x.warnings, fmt.Sprintf("line %d: ", line)+fmt.Sprintf(format, args...))
}

// text expands a text that starts in a line. Each of the escapes stands for its second character.
func (x *expansion) text(text string, line int, escapes []string) string {
	var out strings.Builder
	for text != "" {
		n := referenceLength(text)
		switch {
		case n > 0:
			out.WriteString(x.reference(text[:n], line))
		case strings.HasPrefix(text, "${"):
			x.malformed(line)
			n = 2
		case len(text) > 1 && slices.Contains(escapes, text[:2]):
			x.warn(line, "%s is read as %c, because of --config.expand-env", text[:2], text[1])
			out.WriteByte(text[1])
			n = 2
		default:
			out.WriteByte(text[0])
			n = 1
		}
		line += strings.Count(text[:n], "\n")
		text = text[n:]
	}
	return out.String()
}

// referenceLength returns the length of the reference at the start of a text, or 0 if there is none.
func referenceLength(text string) int {
	if !strings.HasPrefix(text, "${") || !referenceStart.MatchString(text) {
		return 0
	}
	for i, depth := 0, 0; i < len(text); i++ {
		if strings.HasPrefix(text[i:], "${") {
			depth++
		} else if text[i] == '}' {
			if depth--; depth == 0 {
				return i + 1
			}
		}
	}
	return 0
}

// reference returns the value of one reference.
func (x *expansion) reference(ref string, line int) string {
	parts := withDefault.FindStringSubmatch(ref)
	if parts == nil || substring.MatchString(ref) {
		value, err := envsubst.Eval(ref, func(name string) string {
			value, _ := x.lookup(name)
			return value
		})
		if err != nil {
			x.malformed(line)
		}
		return value
	}
	name, operator, fallback := parts[1], parts[2], parts[3]
	value, set := x.lookup(name)
	if !set || (value == "" && operator != ":") {
		return x.text(fallback, line, nil)
	}
	if offset, err := strconv.Atoi(fallback); err == nil && operator == ":" && offset > 0 && offset < len(value) {
		x.warn(line, "the number in %s is read as a default value, but Tempo reads it as an offset; "+
			"write ${%s:-%d} or ${%[2]s:%[3]d:LENGTH}",
			ref, name, offset)
	}
	return value
}
