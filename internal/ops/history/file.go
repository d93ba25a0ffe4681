package history

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/ringctl/ringctl/internal/support/durable"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// OpenToAppend opens a file for a [Writer], and creates it if it does not exist. A Writer writes UTF-8, which would be
// unreadable at the end of a file that an editor has saved as UTF-16. So such a file is converted first.
func OpenToAppend(path string) (*os.File, error) {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		if err := convertToUTF8(path); err != nil {
			return nil, fmt.Errorf("convert %s to UTF-8: %w", path, err)
		}
	}
	return os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
}

// convertToUTF8 replaces a file by its text, unless the two are the same.
func convertToUTF8(path string) error {
	plain, err := startsWithItsText(path)
	if err != nil || plain {
		return err
	}
	encoded, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(textfile.NewReader(bytes.NewReader(encoded)))
	if err != nil {
		return err
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	return durable.WriteFile(target, text)
}

// startsWithItsText reports whether decoding leaves the start of a file as it is. The start decides how all of it is
// decoded, so a long recording need not be read.
func startsWithItsText(path string) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close() //nolint:errcheck // it is only read
	start, err := io.ReadAll(io.LimitReader(file, 16))
	text, undecoded := io.ReadAll(textfile.NewReader(bytes.NewReader(start)))
	return bytes.Equal(start, text), errors.Join(err, undecoded)
}
