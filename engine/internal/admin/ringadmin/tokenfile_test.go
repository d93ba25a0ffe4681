package ringadmin

import (
	"testing"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestTokenFileFromWindows(t *testing.T) {
	const want = "0123456789abcdef0123"
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		if got, err := readToken(write(want + "\n")); err != nil || got != want {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	})
}
