// Package azureauth gets tokens from the library of Azure, for buckets and remote write.
package azureauth

import (
	"context"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"golang.org/x/oauth2"
)

// renewBefore is the time before their end at which tokens are renewed.
const renewBefore = 2 * time.Minute

// ManagedIdentity returns the identity of the machine, app or container. Without a client ID it is the
// system-assigned one.
func ManagedIdentity(clientID string) (azcore.TokenCredential, error) {
	var o azidentity.ManagedIdentityCredentialOptions
	if clientID != "" {
		o.ID = azidentity.ClientID(clientID)
	}
	return azidentity.NewManagedIdentityCredential(&o)
}

// Tokens returns the tokens of a credential for a scope. Each is reused until shortly before its end.
func Tokens(credential azcore.TokenCredential, scope string) oauth2.TokenSource {
	return oauth2.ReuseTokenSourceWithExpiry(nil, tokenSource{credential, scope}, renewBefore)
}

type tokenSource struct {
	credential azcore.TokenCredential
	scope      string
}

// Token implements oauth2.TokenSource.
func (a tokenSource) Token() (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	token, err := a.credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{a.scope}})
	if err != nil {
		return nil, err
	}
	return &oauth2.Token{AccessToken: token.Token, TokenType: "Bearer", Expiry: token.ExpiresOn}, nil
}
