package azure

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"

	"github.com/ringctl/ringctl/engine/internal/bucket/rest"
	"github.com/ringctl/ringctl/engine/internal/support/azureauth"
)

// credentials returns a function that signs requests.
func (c *Config) credentials() (func(*http.Request) error, error) {
	if key := cmp.Or(string(c.Key), os.Getenv("AZURE_STORAGE_KEY")); key != "" && !c.FederatedToken && !c.ManagedIdentity {
		secret, err := base64.StdEncoding.DecodeString(key)
		if err != nil {
			return nil, errors.New("AZURE_STORAGE_KEY is not in base64")
		}
		return sharedKey{c.account(), secret}.sign, nil
	}
	// A signature does not reveal the key, but a token that is overheard opens every account of the identity.
	host, _, _ := net.SplitHostPort(c.Endpoint)
	isLocal := host == "localhost" || net.ParseIP(host).IsLoopback()
	if c.isEmulator() && !isLocal {
		return nil, fmt.Errorf("endpoint_suffix %q names an emulator, which would get the token of the identity "+
			`without TLS; use a domain that begins with "blob.", or set storage_account_key`, c.Endpoint)
	}
	identity, err := c.identity()
	if err != nil {
		return nil, err
	}
	return rest.Bearer(azureauth.Tokens(identity, "https://storage.azure.com/.default")), nil
}

// identity returns the identity of this process in Microsoft Entra ID.
func (c *Config) identity() (azcore.TokenCredential, error) {
	switch {
	case c.FederatedToken || !c.ManagedIdentity && os.Getenv("AZURE_FEDERATED_TOKEN_FILE") != "":
		// Discovery would contact the public cloud, whatever AZURE_AUTHORITY_HOST names.
		return azidentity.NewWorkloadIdentityCredential(&azidentity.WorkloadIdentityCredentialOptions{DisableInstanceDiscovery: true})
	case c.ManagedIdentity || c.UserAssignedID != "":
		return azureauth.ManagedIdentity(c.UserAssignedID)
	}
	return azidentity.NewDefaultAzureCredential(&azidentity.DefaultAzureCredentialOptions{DisableInstanceDiscovery: true})
}

// sharedKey signs requests with the key of an account,
// https://learn.microsoft.com/rest/api/storageservices/authorize-with-shared-key.
type sharedKey struct {
	account string
	key     []byte
}

func (k sharedKey) sign(r *http.Request) error {
	length := ""
	if r.ContentLength > 0 {
		length = strconv.FormatInt(r.ContentLength, 10)
	}
	h := r.Header
	lines := []string{r.Method, "", "", length, "", h.Get("Content-Type"), "", "", "", "", "", h.Get("Range")}
	for _, name := range slices.Sorted(maps.Keys(h)) {
		if strings.HasPrefix(name, "X-Ms-") {
			lines = append(lines, strings.ToLower(name)+":"+h.Get(name))
		}
	}
	lines = append(lines, "/"+k.account+r.URL.EscapedPath())
	query := r.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(query)) {
		lines = append(lines, name+":"+query.Get(name))
	}
	mac := hmac.New(sha256.New, k.key)
	mac.Write([]byte(strings.Join(lines, "\n")))
	h.Set("Authorization", "SharedKey "+k.account+":"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	return nil
}
