// Package textfile turns the text files that users write into UTF-8.
//
// Editors on Windows may begin a file with a byte order mark, and ">" in Windows PowerShell writes UTF-16. Such a file
// must mean the same as its plain form, so every reader of a user's text goes through this package. Line ends stay as
// they are, and a file without a byte order mark is not changed at all.
package textfile

import (
	"io"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns a reader of the text in r.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Read returns the text of a file. Its errors are those of [os.ReadFile].
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it is only read
	return io.ReadAll(NewReader(f))
}
