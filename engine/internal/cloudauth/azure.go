package cloudauth

import (
	"context"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"golang.org/x/oauth2"
)

// AzureManagedIdentity returns the identity of the machine, app or container. Without a client ID it is the
// system-assigned one.
func AzureManagedIdentity(clientID string) (azcore.TokenCredential, error) {
	var o azidentity.ManagedIdentityCredentialOptions
	if clientID != "" {
		o.ID = azidentity.ClientID(clientID)
	}
	return azidentity.NewManagedIdentityCredential(&o)
}

// AzureTokens returns the tokens of a credential for a scope. Each is reused until shortly before its end.
func AzureTokens(credential azcore.TokenCredential, scope string) oauth2.TokenSource {
	return oauth2.ReuseTokenSourceWithExpiry(nil, azureTokens{credential, scope}, renewBefore)
}

type azureTokens struct {
	credential azcore.TokenCredential
	scope      string
}

// Token implements oauth2.TokenSource.
func (a azureTokens) Token() (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	token, err := a.credential.GetToken(ctx, policy.TokenRequestOptions{Scopes: []string{a.scope}})
	if err != nil {
		return nil, err
	}
	return &oauth2.Token{AccessToken: token.Token, TokenType: "Bearer", Expiry: token.ExpiresOn}, nil
}
