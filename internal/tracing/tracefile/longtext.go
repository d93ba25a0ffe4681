package tracefile

import (
	"bytes"
	"io"
	"slices"
	"unicode/utf8"
)

// maxText is the number of bytes that are kept of a JSON string. It is more than a span may have, also in base64.
const maxText = 24 << 20

// textCutter reads the JSON at the start of a window without consuming it, and removes the end of each string that
// exceeds maxText from the window. A span with such a string is still too large for an import, and is refused as such.
// But it takes bounded memory, and the other spans of its document are not lost.
type textCutter struct {
	in       *window
	at       int
	inString bool
	length   int // of the string so far; an escape counts as one byte
	escape   int // bytes left of an escape; -1 right after the backslash
}

// Read implements [io.Reader].
func (c *textCutter) Read(p []byte) (int, error) {
	ahead := c.in.peek(c.at + min(len(p), chunk))[c.at:]
	if len(ahead) == 0 {
		return 0, io.EOF
	}
	n := 0
	for n < len(ahead) && c.accept(ahead[n]) {
		n++
	}
	copy(p, ahead[:n])
	c.at += n
	if n < len(ahead) {
		c.removeRest()
	}
	return n, nil
}

// accept follows one byte. It returns false for the first character that a string has too many.
func (c *textCutter) accept(b byte) bool {
	switch {
	case !c.inString:
		c.inString, c.length = b == '"', 0
	case c.escape < 0 && b == 'u':
		c.escape = 4
	case c.escape != 0:
		c.escape = max(c.escape-1, 0)
	case b == '"' || b == '\n':
		c.inString = false
	case c.length >= maxText && utf8.RuneStart(b):
		return false
	case b == '\\':
		c.escape, c.length = -1, c.length+1
	default:
		c.length++
	}
	return true
}

// removeRest removes the bytes up to the end of the string, or of its line if the string is cut off.
func (c *textCutter) removeRest() {
	for {
		c.in.peek(c.at + chunk)
		ahead, n := c.in.buf[c.at:], 0
		for n < len(ahead) {
			next := bytes.IndexAny(ahead[n:], "\"\\\n")
			if next < 0 {
				n = len(ahead)
			} else if n += next; ahead[n] == '\\' && n+1 < len(ahead) {
				n += 2
			} else {
				break
			}
		}
		if n == 0 {
			c.inString = len(ahead) > 0 && ahead[0] != '\\' // accept takes the last byte of the string or of the file
			return
		}
		c.in.buf = slices.Delete(c.in.buf, c.at, c.at+n)
		c.in.offset += int64(n)
	}
}
