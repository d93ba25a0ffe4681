package remotewrite

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/cloud"
	"github.com/Azure/azure-sdk-for-go/sdk/azcore/policy"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/prometheus/common/config"
	"golang.org/x/oauth2"

	"github.com/ringctl/ringctl/engine/internal/support/azureauth"
)

// AzureADConfig selects one identity of Microsoft Entra ID. Without any, Azure's library finds one.
type AzureADConfig struct {
	Cloud            string                 `yaml:"cloud,omitempty"` // AzurePublic (default), AzureChina or AzureGovernment
	Scope            string                 `yaml:"scope,omitempty"` // of tokens; empty: Azure Monitor
	ManagedIdentity  *ManagedIdentity       `yaml:"managed_identity,omitempty"`
	WorkloadIdentity *AzureWorkloadIdentity `yaml:"workload_identity,omitempty"`
	OAuth            *AzureApplication      `yaml:"oauth,omitempty"`
	SDK              *AzureDefaultIdentity  `yaml:"sdk,omitempty"`
}

// ManagedIdentity is the identity of a machine, app or container.
type ManagedIdentity struct {
	ClientID string `yaml:"client_id"` // empty: the system-assigned identity
}

// AzureWorkloadIdentity is the identity of a pod.
type AzureWorkloadIdentity struct {
	ClientID  string `yaml:"client_id"`       // empty: AZURE_CLIENT_ID
	TenantID  string `yaml:"tenant_id"`       // empty: AZURE_TENANT_ID
	TokenFile string `yaml:"token_file_path"` // empty: AZURE_FEDERATED_TOKEN_FILE
}

// AzureApplication is an application with a secret.
type AzureApplication struct {
	ClientID     string        `yaml:"client_id"`     // of the application
	ClientSecret config.Secret `yaml:"client_secret"` // of the application
	TenantID     string        `yaml:"tenant_id"`     // of its directory
}

// AzureDefaultIdentity is the identity that Azure's library finds.
type AzureDefaultIdentity struct {
	TenantID string `yaml:"tenant_id"` // empty: that of the identity
}

// azureClouds holds the login host and the domain of Azure Monitor in each cloud. The zero configuration follows
// AZURE_AUTHORITY_HOST.
var azureClouds = map[string]struct {
	login   cloud.Configuration
	monitor string
}{
	"":                {monitor: "monitor.azure.com"},
	"AzurePublic":     {monitor: "monitor.azure.com"},
	"AzureChina":      {cloud.AzureChina, "monitor.azure.cn"},
	"AzureGovernment": {cloud.AzureGovernment, "monitor.azure.us"},
}

func (c *AzureADConfig) validate() error {
	switch app := c.OAuth; {
	case azureClouds[c.Cloud].monitor == "":
		return fmt.Errorf("azuread.cloud is %q; use AzurePublic, AzureChina or AzureGovernment", c.Cloud)
	case count(c.ManagedIdentity != nil, c.WorkloadIdentity != nil, app != nil, c.SDK != nil) > 1:
		return errors.New("azuread: set at most one of managed_identity, workload_identity, oauth and sdk")
	case app != nil && (app.ClientID == "" || app.ClientSecret == "" || app.TenantID == ""):
		return errors.New("azuread.oauth needs client_id, client_secret and tenant_id")
	}
	return nil
}

// tokens returns the tokens of the identity. login is the client for the login host, nil for the library's own.
func (c *AzureADConfig) tokens(login policy.Transporter) (oauth2.TokenSource, error) {
	identity, err := c.identity(azcore.ClientOptions{Cloud: azureClouds[c.Cloud].login, Transport: login})
	if err != nil {
		return nil, fmt.Errorf("azuread: %w", err)
	}
	return azureauth.Tokens(identity, cmp.Or(c.Scope, "https://"+azureClouds[c.Cloud].monitor+"//.default")), nil
}

// identity disables discovery, which would contact the public cloud whatever the login host is.
func (c *AzureADConfig) identity(o azcore.ClientOptions) (azcore.TokenCredential, error) {
	switch pod, app := c.WorkloadIdentity, c.OAuth; {
	case c.ManagedIdentity != nil:
		return azureauth.ManagedIdentity(c.ManagedIdentity.ClientID)
	case pod != nil:
		return azidentity.NewWorkloadIdentityCredential(&azidentity.WorkloadIdentityCredentialOptions{
			ClientOptions: o, DisableInstanceDiscovery: true, ClientID: pod.ClientID, TenantID: pod.TenantID, TokenFilePath: pod.TokenFile})
	case app != nil:
		return azidentity.NewClientSecretCredential(app.TenantID, app.ClientID, string(app.ClientSecret),
			&azidentity.ClientSecretCredentialOptions{ClientOptions: o, DisableInstanceDiscovery: true})
	}
	return azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{
		ClientOptions: o, DisableInstanceDiscovery: true, TenantID: cmp.Or(c.SDK, &AzureDefaultIdentity{}).TenantID})
}
