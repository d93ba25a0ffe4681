package spanlog

import (
	"testing"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestCredentialFilesFromWindows(t *testing.T) {
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		for _, c := range []Config{{SASLTokenFile: write("abc\n")}, {OAuthFile: write("{\n\"token\": \"abc\"}\n")}} {
			if got, err := c.oauthToken(t.Context()); err != nil || got.Token != "abc" {
				t.Errorf("got the token %q and %v, want abc", got.Token, err)
			}
		}
	})
}
