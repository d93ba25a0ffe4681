package explore

import (
	"regexp"
	"strconv"
)

const (
	quotedPattern = `"(?:[^"\\]|\\.)*`
	namePattern   = `(?:[^\s{}()=~!<>&|^,"]|` + quotedPattern + `")`
)

var (
	valuePosition = regexp.MustCompile(`(` + namePattern + `+)\s*!?=\s*(` + quotedPattern + `|[^\s{}()&|~"]*)$`)
	namePosition  = regexp.MustCompile(`(?:[{(,]|&&|\|\|)\s*(` + namePattern + `*)$`)
)

// Completion locates the word at the end of an incomplete query: a value of attribute, or the name of an
// attribute if that is "". The word begins at the byte start, which is -1 if neither is being typed.
func Completion(before string) (attribute string, start int) {
	if m := valuePosition.FindStringSubmatchIndex(before); m != nil {
		return before[m[2]:m[3]], m[4]
	}
	if m := namePosition.FindStringSubmatchIndex(before); m != nil {
		return "", m[2]
	}
	return "", -1
}

// Literal returns a name or a value as a query spells it.
func (t Tag) Literal() string {
	if t.Type == "string" {
		return strconv.Quote(t.Text)
	}
	return t.Text
}
