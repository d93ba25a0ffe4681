// Package googleauth gets tokens of Google Cloud, for buckets and remote write.
package googleauth

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/google"

	"github.com/ringctl/ringctl/internal/support/renewing"
	"github.com/ringctl/ringctl/internal/support/security"
	"github.com/ringctl/ringctl/internal/support/textfile"
)

const fileVariable = "GOOGLE_APPLICATION_CREDENTIALS"

// DefaultTokens returns the tokens of the application default credentials.
func DefaultTokens(ctx context.Context, scope string) (renewing.Tokens, error) {
	client := &http.Client{Timeout: time.Minute, CheckRedirect: security.KeepTLS}
	source, err := defaultSource(context.WithValue(ctx, oauth2.HTTPClient, client), scope)
	return renewing.NewTokens("Google", func(context.Context) (*oauth2.Token, error) { return source.Token() }), err
}

// defaultSource reads the file that the user names in GOOGLE_APPLICATION_CREDENTIALS itself, because Google's library
// takes only UTF-8 without a byte order mark.
func defaultSource(ctx context.Context, scope string) (oauth2.TokenSource, error) {
	path := os.Getenv(fileVariable)
	if path == "" {
		return google.DefaultTokenSource(ctx, scope)
	}
	text, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", fileVariable, err)
	}
	//nolint:staticcheck // the operator chooses the file, and it may hold credentials of any type
	credentials, err := google.CredentialsFromJSON(ctx, text, scope)
	if err != nil {
		return nil, fmt.Errorf("%s: %s: %w", fileVariable, path, err)
	}
	return credentials.TokenSource, nil
}
