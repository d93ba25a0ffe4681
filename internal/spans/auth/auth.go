// Package auth authenticates clients with static tokens, for installations without a gateway that does.
//
// A file lists the tokens with their tenants and access. [Open] reads it and returns a [Tokens], which follows the file.
// [Tokens.Handler] protects an HTTP server and [Tokens.Tap] a gRPC server. Both reject a request before its body is
// read, and set its X-Scope-OrgID, so that handlers need no knowledge of tokens.
package auth

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

// Access is an operation that a token permits.
type Access string

// The kinds of access.
const (
	Read  Access = "read"  // queries
	Write Access = "write" // spans
	Admin Access = "admin" // both, and changes: of the tenant's settings, and with all tenants also of rings
)

// Token is an entry of the file.
type Token struct {
	Token   string   `yaml:"token"`
	Tenants []string `yaml:"tenants"` // empty: all
	Access  []Access `yaml:"access"`
}

func (t *Token) allows(need Access) bool {
	return slices.Contains(t.Access, need) || slices.Contains(t.Access, Admin)
}

// Config configures the authentication of clients.
type Config struct {
	File        string
	MultiTenant bool // clients select tenants; otherwise all requests concern [tenant.Default]
}

// checkInterval is the interval between checks for changes of the file. They happen during requests.
const checkInterval = 5 * time.Second

const (
	minToken = 16 // bytes
	maxFile  = 4 << 20
)

// Tokens authenticates clients. A nil Tokens admits all requests. It is safe for concurrent use.
type Tokens struct {
	cfg Config
	log *slog.Logger

	mu      sync.Mutex
	checked time.Time
	text    []byte
	byHash  map[[sha256.Size]byte]*Token // a search by hash takes the same time for all wrong tokens
}

// Open reads the file. It returns nil if cfg names none.
func Open(cfg Config, log *slog.Logger) (*Tokens, error) {
	if cfg.File == "" {
		return nil, nil
	}
	t := &Tokens{cfg: cfg, log: log, checked: time.Now()}
	return t, t.load()
}

// load reads the file and replaces the tokens if it has changed.
func (t *Tokens) load() error {
	f, err := os.Open(t.cfg.File)
	if err != nil {
		return fmt.Errorf("read tokens: %w", err)
	}
	defer f.Close() //nolint:errcheck // only read
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), maxFile))
	if err != nil {
		return fmt.Errorf("read tokens: %w", err)
	}
	if t.byHash != nil && bytes.Equal(text, t.text) {
		return nil
	}
	tokens, err := parse(text)
	if err != nil {
		return fmt.Errorf("read tokens: %s: %w", t.cfg.File, err)
	}
	if t.byHash != nil {
		t.log.Info("reloaded tokens", "file", t.cfg.File, "tokens", len(tokens))
	}
	t.text, t.byHash = text, tokens
	return nil
}

// parse reads a list of tokens. Its errors contain no token.
func parse(text []byte) (map[[sha256.Size]byte]*Token, error) {
	var list []Token
	d := yaml.NewDecoder(bytes.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(&list); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	tokens := map[[sha256.Size]byte]*Token{}
	var errs []error
	for i := range list {
		t := &list[i]
		if err := t.validate(); err != nil {
			errs = append(errs, fmt.Errorf("entry %d: %w", i+1, err))
		}
		hash := sha256.Sum256([]byte(t.Token))
		if tokens[hash] != nil {
			errs = append(errs, fmt.Errorf("entry %d: the token is in the file twice; list all tenants in one entry", i+1))
		}
		tokens[hash] = t
		t.Token = ""
	}
	return tokens, errors.Join(errs...)
}

func (t *Token) validate() error {
	if len(t.Token) < minToken {
		return fmt.Errorf("the token has %d characters; the minimum is %d (create one with: openssl rand -hex 32)", len(t.Token), minToken)
	}
	if len(t.Access) == 0 {
		return errors.New("access is empty; list read, write or admin")
	}
	for _, a := range t.Access {
		if a != Read && a != Write && a != Admin {
			return fmt.Errorf("access %q is unknown; use read, write or admin", string(a))
		}
	}
	for _, id := range t.Tenants {
		if err := tenant.Valid(id); err != nil {
			return fmt.Errorf("tenants: %w", err)
		}
	}
	return nil
}

// find returns the entry of a token, or nil. It reloads the file if it has changed.
func (t *Tokens) find(token string) *Token {
	hash := sha256.Sum256([]byte(token))
	t.mu.Lock()
	defer t.mu.Unlock()
	if now := time.Now(); now.Sub(t.checked) >= checkInterval {
		t.checked = now
		if err := t.load(); err != nil {
			t.log.Error("failed to reload the tokens, the previous ones remain in use", "err", err)
		}
	}
	return t.byHash[hash]
}

// IsAdmin reports whether a token permits changes that concern all tenants.
func (t *Tokens) IsAdmin(token string) bool {
	if t == nil {
		return false
	}
	found := t.find(token)
	return found != nil && len(found.Tenants) == 0 && slices.Contains(found.Access, Admin)
}

// Readable returns the tenants whose data the token in an Authorization header may read. It returns none for a token
// that is missing or invalid.
func (t *Tokens) Readable(authorization string) (tenants []string, all bool) {
	found := t.find(credential(authorization))
	if found == nil || !found.allows(Read) {
		return nil, false
	}
	return found.Tenants, len(found.Tenants) == 0
}

// The errors of [Tokens.authorize].
var (
	errNoToken = errors.New("no token: send Authorization: Bearer with a token of the server's token file " +
		"(tenants.token_file), or the token as password of basic authentication")
	errWrongToken = errors.New("the token is not valid")
)

// deniedError reports a valid token without the needed access.
type deniedError string

// Error implements error.
func (e deniedError) Error() string { return string(e) }

// authorize checks the Authorization header of a request, and returns its X-Scope-OrgID. A token for a single tenant
// selects it.
func (t *Tokens) authorize(authorization, orgID string, need Access) (string, error) {
	given := credential(authorization)
	if given == "" {
		return "", errNoToken
	}
	token := t.find(given)
	if token == nil {
		return "", errWrongToken
	}
	if !token.allows(need) {
		return "", deniedError("the token does not permit " + string(need) + " access")
	}
	wanted := orgID
	if !t.cfg.MultiTenant {
		wanted = tenant.Default
	} else if orgID == "" && len(token.Tenants) == 1 {
		orgID, wanted = token.Tenants[0], token.Tenants[0]
	}
	if len(token.Tenants) == 0 {
		return orgID, nil
	}
	for id := range strings.SplitSeq(wanted, "|") {
		if id = tenant.WithoutMetadata(id); !slices.Contains(token.Tenants, id) && id != "" { // handlers refuse an empty one
			return "", deniedError(fmt.Sprintf("the token does not permit access to tenant %q", id))
		}
	}
	return orgID, nil
}

// credential returns the token of an Authorization header: the bearer token, or the password of basic authentication,
// which is all that some clients support.
func credential(authorization string) string {
	scheme, value, _ := strings.Cut(authorization, " ")
	switch strings.ToLower(scheme) {
	case "bearer":
		return strings.TrimSpace(value)
	case "basic":
		pair, err := base64.StdEncoding.DecodeString(strings.TrimSpace(value))
		if err != nil {
			return ""
		}
		_, password, _ := strings.Cut(string(pair), ":")
		return password
	}
	return ""
}
