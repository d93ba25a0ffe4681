// Package azureauth gets tokens from the library of Azure, for buckets and remote write.
package azureauth

import (
	"context"
	"errors"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"golang.org/x/oauth2"

	"github.com/ringctl/ringctl/internal/support/renewing"
)

// ManagedIdentity returns the identity of the machine, app or container. Without a client ID it is the
// system-assigned one.
func ManagedIdentity(clientID string) (azcore.TokenCredential, error) {
	var o azidentity.ManagedIdentityCredentialOptions
	if clientID != "" {
		o.ID = azidentity.ClientID(clientID)
	}
	return azidentity.NewManagedIdentityCredential(&o)
}

// Tokens returns the tokens of a credential for a scope.
func Tokens(credential azcore.TokenCredential, scope string) renewing.Tokens {
	return renewing.NewTokens("Azure", func(ctx context.Context) (*oauth2.Token, error) {
		token, err := credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{scope}})
		if failed, ok := errors.AsType[*azidentity.AuthenticationFailedError](err); ok && failed.RawResponse != nil {
			err = renewing.WithOAuthStatus(err, failed.RawResponse.StatusCode)
		}
		return &oauth2.Token{AccessToken: token.Token, TokenType: "Bearer", Expiry: token.ExpiresOn}, err
	})
}
