// Package textfile turns the text files that users write into UTF-8.
//
// Editors on Windows may begin a file with a byte order mark, and ">" in Windows PowerShell writes UTF-16. Such a file
// must mean the same as its plain form, so every reader of a user's text goes through this package. Line ends stay as
// they are, and a file without a byte order mark is not changed at all.
package textfile

import (
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns a reader of the text in r.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// maxBytes is far more than any file of settings or secrets has. It stops the reading of a device such as /dev/zero.
const maxBytes = 64 << 20

// Read returns the text of a file of at most 64 MiB. Its other errors are those of [os.ReadFile].
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close() //nolint:errcheck // it is only read
	text, err := io.ReadAll(io.LimitReader(NewReader(f), maxBytes+1))
	if len(text) > maxBytes {
		return nil, fmt.Errorf("read %s: the file is larger than %d MiB", path, maxBytes>>20)
	}
	return text, err
}
