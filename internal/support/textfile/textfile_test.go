package textfile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestRead(t *testing.T) {
	for name, c := range map[string]struct{ saved, want string }{
		"empty":                   {"", ""},
		"shorter than a mark":     {"a", "a"},
		"plain":                   {"é: 1\r\n", "é: 1\r\n"},
		"UTF-8 with a mark":       {"\xef\xbb\xbfé: 1", "é: 1"},
		"UTF-16, little-endian":   {"\xff\xfe\xe9\x00:\x00", "é:"},
		"UTF-16, big-endian":      {"\xfe\xff\x00\xe9\x00:", "é:"},
		"bytes that are no UTF-8": {"\x0a\xff\x00", "\x0a\xff\x00"},
	} {
		path := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(path, []byte(c.saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := Read(path); err != nil || string(got) != c.want {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, c.want)
		}
	}
}
