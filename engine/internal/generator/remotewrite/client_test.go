package remotewrite

import (
	"cmp"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// issueToken stands for the token services of AWS, Azure and Google.
func issueToken(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.FormValue("Action") == "AssumeRole":
		fmt.Fprintf(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>mock</SecretAccessKey>
			<SessionToken>mock</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`,
			r.FormValue("ExternalId"))
	case strings.HasSuffix(r.URL.Path, "openid-configuration"):
		fmt.Fprintf(w, `{"token_endpoint": %[1]q, "authorization_endpoint": %[1]q, "issuer": %[1]q}`, "https://"+r.Host+"/t/v2.0")
	default:
		token := cmp.Or(r.FormValue("resource"), r.FormValue("client_secret"), r.FormValue("client_assertion"), r.FormValue("grant_type"))
		fmt.Fprintf(w, `{"access_token": %q, "token_type": "Bearer", "expires_in": 3600}`, token)
	}
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestHeadersOfRequests(t *testing.T) {
	issuer := httptest.NewServer(http.HandlerFunc(issueToken))
	defer issuer.Close()
	key, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Fatal(err)
	}
	account := writeFile(t, fmt.Sprintf(`{"type": "service_account", "token_uri": %q, "private_key": %q}`,
		issuer.URL, pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})))
	for name, value := range map[string]string{"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "mock", "AWS_REGION": "here", "AWS_PROFILE": "",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
		"AWS_ENDPOINT_URL_STS": issuer.URL, "IDENTITY_ENDPOINT": issuer.URL, "IDENTITY_HEADER": "mock"} {
		t.Setenv(name, value)
	}
	for setting, want := range map[string]string{
		"round_robin_dns: true":                            `X-Scope-Orgid:\[team-a\]`,
		"headers: {x-scope-orgid: central}":                `X-Scope-Orgid:\[central\]`,
		"http_headers: {X-A: {values: [b], secrets: [c]}}": `X-A:\[b c\]`,
		"sigv4: {}": `Credential=ENV/\d+/here/aps/.*x-scope-orgid`,
		"sigv4: {region: r, access_key: K, secret_key: mock}": `Credential=K/\d+/r/aps/`,
		"sigv4: {role_arn: role, external_id: ROLE}":          `Credential=ROLE/`,
		"azuread: {managed_identity: {}}":                     `Bearer https://monitor.azure.com`,
		"google_iam: {credentials_file: '" + account + "'}":   `Bearer \S+jwt-bearer`,
	} {
		var r receiver
		server := httptest.NewServer(&r)
		w := open(t, t.TempDir(), "", func(c *Config) {
			c.FlushDeadline = time.Minute
			if err := yaml.Unmarshal([]byte("url: "+server.URL+"\n"+setting), &c.Endpoints[0]); err != nil {
				t.Fatal(err)
			}
		})
		push(t, w, 1, 1)
		run(t, w, func() {})
		server.Close()
		if got := fmt.Sprint(r.headers); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: headers %s do not match %s", setting, got, want)
		}
	}
}

// loginStub responds to every request itself.
type loginStub struct{}

func (loginStub) Do(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	issueToken(w, r)
	return w.Result(), nil
}

func TestAzureLogins(t *testing.T) {
	t.Setenv("AZURE_AUTHORITY_HOST", "https://127.0.0.1/")
	for want, c := range map[string]AzureADConfig{
		"secret": {OAuth: &AzureApplication{ClientID: "c", TenantID: "t", ClientSecret: "secret"}},
		"of-pod": {WorkloadIdentity: &AzureWorkloadIdentity{ClientID: "c", TenantID: "t", TokenFile: writeFile(t, "of-pod")}},
	} {
		tokens, err := c.tokens(loginStub{})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := tokens.Token(); err != nil || got.AccessToken != want {
			t.Errorf("token %+v, %v; want %s", got, err, want)
		}
	}
}
