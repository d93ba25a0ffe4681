package remotewrite

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestFilesFromWindows(t *testing.T) {
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		issueToken(w, r)
	}))
	defer issuer.Close()
	echo := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Echo", r.Header.Get("Authorization")+r.Header.Get("X-Key"))
	}))
	defer echo.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: echo.Certificate().Raw}))
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", write(fmt.Sprintf(
			`{"type": "authorized_user", "client_secret": "google", "refresh_token": "r", "token_uri": %q}`, issuer.URL)))
		quoted := strings.NewReplacer("FILE", strconv.Quote(write("abc\n")), "CA", strconv.Quote(write(ca)))
		for setting, want := range map[string]string{
			"bearer_token_file: FILE":                                "Bearer abc",
			"authorization: {credentials_file: FILE}":                "Bearer abc",
			"basic_auth: {username_file: FILE, password_file: FILE}": "Basic YWJjOmFiYw==",
			"http_headers: {X-Key: {files: [FILE]}}":                 "abc",
			"google_iam: {}":                                         "Bearer google",
		} {
			var e EndpointConfig
			if err := yaml.Unmarshal([]byte(quoted.Replace("tls_config: {ca_file: CA}\n"+setting)), &e); err != nil {
				t.Fatal(err)
			}
			for range 2 { // the first client must leave the configuration as it is
				client, err := newClient(t.Context(), &e)
				if err != nil {
					t.Fatalf("%s: %v", setting, err)
				}
				response, err := client.Get(echo.URL)
				if err != nil {
					t.Fatalf("%s: %v", setting, err)
				}
				response.Body.Close()
				if got := response.Header.Get("Echo"); got != want {
					t.Errorf("%s: got %q, want %q", setting, got, want)
				}
			}
		}
	})
}

func TestReferencesToSecretsAreRefused(t *testing.T) {
	e := DefaultEndpoint()
	e.HTTP.TLSConfig.CARef = "ca"
	if _, err := newClient(t.Context(), &e); err == nil || !strings.Contains(err.Error(), "use a file") {
		t.Errorf("got %v, want an error that suggests a file", err)
	}
}
