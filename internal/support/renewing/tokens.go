package renewing

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/oauth2"
)

// Tokens are tokens of OAuth 2.
type Tokens struct{ *Credentials[*oauth2.Token] }

// NewTokens is [New] for tokens.
func NewTokens(name string, fetch func(context.Context) (*oauth2.Token, error)) Tokens {
	return Tokens{New(name, func(ctx context.Context) (*oauth2.Token, time.Time, error) {
		token, err := fetch(ctx)
		if err == nil {
			return token, token.Expiry, nil
		}
		if failed, ok := errors.AsType[*oauth2.RetrieveError](err); ok && failed.Response != nil {
			err = WithOAuthStatus(err, failed.Response.StatusCode)
		}
		return nil, time.Time{}, err
	})}
}

// Token implements oauth2.TokenSource.
func (t Tokens) Token() (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	return t.Get(ctx)
}

// WithOAuthStatus is [WithStatus] for OAuth 2, which also rejects with status 400 (RFC 6749, 5.2).
func WithOAuthStatus(err error, status int) error {
	if status == http.StatusBadRequest {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return WithStatus(err, status)
}
