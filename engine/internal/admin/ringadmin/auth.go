package ringadmin

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// authorizer checks the credentials of changes. The zero value denies every request.
type authorizer struct {
	tokenFile   string                  // read for each request, so that the token can change without a restart
	clientCerts bool                    // accept verified client certificates
	isAdmin     func(token string) bool // reports further tokens for changes; nil: there are none
	secret      []byte                  // signs forms
	cross       *http.CrossOriginProtection
}

// minTokenLength is the minimum length of a bearer token.
const minTokenLength = 16

var errDisabled = &ringapi.Error{Code: ringapi.CodeDenied, Message: "changes over HTTP are disabled on this server",
	Hint: "set ring_admin.token_file, or use ringctl over the gossip port"}

// enabled reports whether a credential for changes is configured.
func (g *authorizer) enabled() bool { return g.tokenFile != "" || g.clientCerts || g.isAdmin != nil }

// authorize verifies the credential of a change and returns its actor. Another site cannot forge a bearer
// header. A certificate, or a token entered into a form, needs a form signed by this process.
func (g *authorizer) authorize(r *http.Request, now time.Time) (actor string, err error) {
	if !g.enabled() {
		return "", errDisabled
	}
	if err := g.sameSite(r); err != nil {
		return "", err
	}
	if bearer, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		return "token", g.checkToken(bearer)
	}
	if actor = g.certificate(r); actor == "" {
		if !isForm(r) || r.PostFormValue("token") == "" {
			return "", &ringapi.Error{Code: ringapi.CodeUnauthenticated, Message: "changes need a credential",
				Hint: "send Authorization: Bearer with the token of ring_admin.token_file, or use a client certificate"}
		}
		if err := g.checkToken(r.PostFormValue("token")); err != nil {
			return "", err
		}
		actor = "token"
	}
	if isForm(r) {
		return actor, g.checkForm(r.PostFormValue("csrf"), r.URL.Path, now)
	}
	if r.Header.Get("Content-Type") != "application/json" {
		return "", &ringapi.Error{Code: ringapi.CodeInvalid, Message: "the body must be application/json"}
	}
	return actor, nil
}

// sameSite refuses requests that a browser sends on behalf of another site.
func (g *authorizer) sameSite(r *http.Request) error {
	if err := g.cross.Check(r); err != nil {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "the request comes from another site: " + err.Error()}
	}
	return nil
}

// certificate returns the name in a verified client certificate, or "".
func (g *authorizer) certificate(r *http.Request) string {
	if !g.clientCerts || r.TLS == nil || len(r.TLS.VerifiedChains) == 0 || len(r.TLS.PeerCertificates) == 0 {
		return ""
	}
	return "cert:" + r.TLS.PeerCertificates[0].Subject.CommonName
}

func (g *authorizer) checkToken(got string) error {
	if g.isAdmin != nil && g.isAdmin(got) {
		return nil
	}
	if g.tokenFile == "" && g.isAdmin != nil {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "the token does not permit changes of rings"}
	}
	if g.tokenFile == "" {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "this server accepts client certificates, not tokens"}
	}
	want, err := readToken(g.tokenFile)
	if err != nil {
		return &ringapi.Error{Code: ringapi.CodeUnavailable, Message: err.Error()}
	}
	a, b := sha256.Sum256([]byte(got)), sha256.Sum256([]byte(want))
	if subtle.ConstantTimeCompare(a[:], b[:]) != 1 {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "wrong token"}
	}
	return nil
}

// CheckTokenFile returns an error if Config.TokenFile cannot be read or contains a short token. An empty path is
// valid.
func CheckTokenFile(path string) error {
	if path == "" {
		return nil
	}
	_, err := readToken(path)
	return err
}

func readToken(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("read the admin token: %w", err)
	}
	b, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), 4096))
	if err := errors.Join(err, f.Close()); err != nil {
		return "", fmt.Errorf("read the admin token: %w", err)
	}
	token := strings.TrimSpace(string(b))
	if len(token) < minTokenLength {
		return "", fmt.Errorf("the admin token in %s has %d characters; the minimum is %d", path, len(token), minTokenLength)
	}
	return token, nil
}

// formLifetime is the time for submitting a form.
const formLifetime = time.Hour

// sign returns the hidden value of a form: a time, and a signature of time and path.
func (g *authorizer) sign(path string, now time.Time) string {
	at := strconv.FormatInt(now.Unix(), 36)
	return at + "." + base64.RawURLEncoding.EncodeToString(g.mac(at, path))
}

func (g *authorizer) mac(at, path string) []byte {
	h := hmac.New(sha256.New, g.secret)
	h.Write([]byte(at + " " + path))
	return h.Sum(nil)
}

func (g *authorizer) checkForm(value, path string, now time.Time) error {
	at, sig, _ := strings.Cut(value, ".")
	made, err := strconv.ParseInt(at, 36, 64)
	raw, err2 := base64.RawURLEncoding.DecodeString(sig)
	if err != nil || err2 != nil || !hmac.Equal(raw, g.mac(at, path)) {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "the form was not created by this process",
			Hint: "reload the page and retry; scripts should send Authorization: Bearer"}
	}
	if age := now.Sub(time.Unix(made, 0)); age < -time.Minute || age > formLifetime {
		return &ringapi.Error{Code: ringapi.CodeDenied, Message: "the form has expired", Hint: "reload the page and retry"}
	}
	return nil
}

func isForm(r *http.Request) bool {
	ct := r.Header.Get("Content-Type")
	return strings.HasPrefix(ct, "application/x-www-form-urlencoded") || strings.HasPrefix(ct, "multipart/form-data")
}
