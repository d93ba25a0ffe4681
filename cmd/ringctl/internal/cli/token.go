package cli

import (
	"strings"
	"unicode"

	"github.com/ringctl/ringctl/internal/support/textfile"
)

// ReadToken returns the token in the file of --token-file; "" if no file is named.
func ReadToken(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	text, err := textfile.Read(path)
	if err != nil {
		return "", UsageError("read the token: %w", err)
	}
	token := strings.TrimSpace(string(text))
	if token == "" || strings.ContainsFunc(token, unicode.IsControl) {
		return "", UsageError("read the token: %s must contain one line", path)
	}
	return token, nil
}
