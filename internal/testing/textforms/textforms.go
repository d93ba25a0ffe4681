// Package textforms writes a text file in each of the forms that editors and shells produce.
package textforms

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// Each runs a subtest for each form of a file. write creates a file in that form, and returns its path.
func Each(t *testing.T, test func(t *testing.T, write func(text string) string)) {
	t.Helper()
	for _, form := range []struct {
		name, lineEnd string
		encoding      encoding.Encoding
	}{
		{"plain", "\n", unicode.UTF8},
		{"CRLF", "\r\n", unicode.UTF8},
		{"BOM", "\r\n", unicode.UTF8BOM},
		{"UTF-16", "\r\n", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)},
	} {
		t.Run(form.name, func(t *testing.T) {
			test(t, func(text string) string {
				t.Helper()
				encoded, err := form.encoding.NewEncoder().String(strings.ReplaceAll(text, "\n", form.lineEnd))
				if err != nil {
					t.Fatal(err)
				}
				path := filepath.Join(t.TempDir(), "file")
				if err := os.WriteFile(path, []byte(encoded), 0o600); err != nil {
					t.Fatal(err)
				}
				return path
			})
		})
	}
}
