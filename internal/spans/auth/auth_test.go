package auth

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

const file = `
- token: reader-of-team-a-0000
  tenants: [team-a]
  access: [read]
- token: sender-of-both-teams-0000
  tenants: [team-a, team-b]
  access: [write]
- token: operator-of-everything
  access: [admin]
`

func open(t *testing.T, text string, multiTenant bool) *Tokens {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tokens.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	tokens, err := Open(Config{File: path, MultiTenant: multiTenant}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return tokens
}

func basic(user, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

// TestAccess sends the same requests over HTTP and gRPC.
func TestAccess(t *testing.T) {
	tokens, single := open(t, file, true), open(t, file, false)
	for _, c := range []struct {
		tokens         *Tokens
		authorization  string
		orgID          string
		need           Access
		code           int
		selectedTenant string
	}{
		{tokens, "", "team-a", Read, 401, ""},
		{tokens, "Bearer ", "team-a", Read, 401, ""},
		{tokens, "Bearer reader-of-team-a", "team-a", Read, 401, ""},
		{tokens, "Basic %%%", "team-a", Read, 401, ""},
		{tokens, "Digest reader-of-team-a-0000", "team-a", Read, 401, ""},
		{tokens, "Bearer reader-of-team-a-0000", "team-a", Read, 200, "team-a"},
		{tokens, "bearer reader-of-team-a-0000", "", Read, 200, "team-a"},
		{tokens, basic("grafana", "reader-of-team-a-0000"), "", Read, 200, "team-a"},
		{tokens, "Bearer reader-of-team-a-0000", "team-a", Write, 403, ""},
		{tokens, "Bearer reader-of-team-a-0000", "team-b", Read, 403, ""},
		{tokens, "Bearer reader-of-team-a-0000", "team-a|team-b", Read, 403, ""},
		{tokens, "Bearer sender-of-both-teams-0000", "", Write, 200, ""}, // the handler asks for a tenant
		{tokens, "Bearer sender-of-both-teams-0000", "team-b", Write, 200, "team-b"},
		{tokens, "Bearer sender-of-both-teams-0000", "team-b", Admin, 403, ""},
		{tokens, "Bearer operator-of-everything", "team-a|team-c", Read, 200, "team-a|team-c"},
		{single, "Bearer reader-of-team-a-0000", "team-a", Read, 403, ""}, // its tenant does not exist
		{single, "Bearer operator-of-everything", "", Write, 200, ""},
		{nil, "", "any", Admin, 200, "any"},
	} {
		selected := ""
		next := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { selected = r.Header.Get("X-Scope-OrgID") })
		r, w := httptest.NewRequest(http.MethodGet, "/", http.NoBody), httptest.NewRecorder()
		r.Header.Set("Authorization", c.authorization)
		r.Header.Set("X-Scope-OrgID", c.orgID)
		c.tokens.Handler(func(*http.Request) Access { return c.need }, next).ServeHTTP(w, r)
		if w.Code != c.code || selected != c.selectedTenant {
			t.Errorf("HTTP %+v: %d, tenant %q: %s", c, w.Code, selected, w.Body)
		}
		header := metadata.Pairs("authorization", c.authorization, "x-scope-orgid", c.orgID)
		ctx, err := c.tokens.Tap(func(string) Access { return c.need })(metadata.NewIncomingContext(t.Context(), header), &tap.Info{Header: header})
		want := map[int]codes.Code{200: codes.OK, 401: codes.Unauthenticated, 403: codes.PermissionDenied}[c.code]
		if status.Code(err) != want || err == nil && metadata.ValueFromIncomingContext(ctx, "x-scope-orgid")[0] != c.selectedTenant {
			t.Errorf("gRPC %+v: %v", c, err)
		}
	}
	open := tokens.Handler(func(*http.Request) Access { return "" }, http.NotFoundHandler())
	if w := httptest.NewRecorder(); true {
		open.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", http.NoBody))
		if w.Code != http.StatusNotFound {
			t.Errorf("a request that needs no token: %d", w.Code)
		}
	}
	if _, err := tokens.Tap(func(string) Access { return "" })(context.Background(), &tap.Info{}); err != nil {
		t.Error(err)
	}
}

func TestIsAdmin(t *testing.T) {
	tokens := open(t, file+"- {token: admin-of-one-team-0000, tenants: [team-a], access: [admin]}\n", true)
	if !tokens.IsAdmin("operator-of-everything") || tokens.IsAdmin("admin-of-one-team-0000") || tokens.IsAdmin("") || (*Tokens)(nil).IsAdmin("x") {
		t.Error("only a token for all tenants permits changes that concern all")
	}
}

func TestMistakesInTheFile(t *testing.T) {
	for text, want := range map[string]string{
		"- {token: short, access: [read]}":                            "minimum is 16",
		"- {token: 0123456789abcdef}":                                 "access is empty",
		"- {token: 0123456789abcdef, access: [all]}":                  `access "all"`,
		"- {token: 0123456789abcdef, access: [read], tenant: x}":      "field tenant not found",
		"- {token: 0123456789abcdef, access: [read], tenants: [a/b]}": "invalid tenant",
		"- &t {token: 0123456789abcdef, access: [read]}\n- *t":        "twice",
		"{": "did not find",
	} {
		if _, err := parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
	if tokens, err := parse(nil); err != nil || len(tokens) != 0 {
		t.Errorf("an empty file: %v", err)
	}
	if _, err := Open(Config{File: "missing"}, nil); err == nil {
		t.Error("a missing file is accepted")
	}
}

// TestReload changes the file of a running server, first to a damaged one, which it must ignore.
func TestReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tokens := open(t, file, true)
		replace := func(text string) {
			if err := os.WriteFile(tokens.cfg.File, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			time.Sleep(checkInterval)
		}
		replace("damaged")
		if !tokens.IsAdmin("operator-of-everything") {
			t.Error("a damaged file revoked all tokens")
		}
		replace("- {token: another-operator, access: [admin]}")
		if tokens.IsAdmin("operator-of-everything") || !tokens.IsAdmin("another-operator") {
			t.Error("the new file is not in use")
		}
	})
}

func BenchmarkHandler(b *testing.B) {
	path := filepath.Join(b.TempDir(), "tokens.yaml")
	if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
		b.Fatal(err)
	}
	tokens, err := Open(Config{File: path, MultiTenant: true}, slog.New(slog.NewTextHandler(io.Discard, nil)))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := tokens.authorize("Bearer reader-of-team-a-0000", "team-a", Read); err != nil {
			b.Fatal(err)
		}
	}
}

func TestTokenFileFromWindows(t *testing.T) {
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		tokens, err := Open(Config{File: write(file)}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		if tokens.byHash[sha256.Sum256([]byte("operator-of-everything"))] == nil {
			t.Error("the token of the operator is unknown")
		}
	})
}
