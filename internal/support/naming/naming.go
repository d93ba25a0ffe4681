// Package naming decides which names from outside the process are accepted: ids, addresses and zones of ring entries,
// keys and node names. [Check] is for the places where they enter, [Printable] for text that must be shown or counted
// whatever it is.
package naming

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxLength is the longest accepted name, in bytes: a DNS name with its port is shorter.
const MaxLength = 512

// The reasons why a name is refused.
var (
	ErrTooLong      = fmt.Errorf("longer than %d bytes", MaxLength)
	ErrNotUTF8      = errors.New("not valid UTF-8")
	ErrNotPrintable = errors.New("holds a control character")
)

// Check returns nil for names that can be shown, logged and used as a metric label as they are. The empty name passes.
func Check(name string) error {
	switch {
	case len(name) > MaxLength:
		return ErrTooLong
	case isPlain(name):
		return nil
	case !utf8.ValidString(name):
		return ErrNotUTF8
	case strings.ContainsFunc(name, isControl):
		return ErrNotPrintable
	}
	return nil
}

// Printable returns text that passes [Check]: invalid bytes and control characters become U+FFFD, and the end of a long
// text is cut off.
func Printable(text string) string {
	if Check(text) == nil {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if isControl(r) {
			r = utf8.RuneError
		}
		if b.Len()+utf8.RuneLen(r) > MaxLength {
			break
		}
		b.WriteRune(r)
	}
	return b.String()
}

func isControl(r rune) bool { return !unicode.IsPrint(r) }

// isPlain reports whether a name is printable ASCII, as nearly all are.
func isPlain(name string) bool {
	for i := range len(name) {
		if name[i] < ' ' || name[i] > '~' {
			return false
		}
	}
	return true
}
