package spanlog

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/awsauth"
)

// TestFirstMessageOfLogins checks what each source of credentials would send to a broker. No broker is contacted.
func TestFirstMessageOfLogins(t *testing.T) {
	dir := t.TempDir()
	for name, value := range map[string]string{"AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "mock", "AWS_PROFILE": "",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull} {
		t.Setenv(name, value)
	}
	t.Chdir(dir) // the path of a socket must be short
	const credentials = `{"token": "file", "extensions": {"pool": "p"}, "AccessKey": "FILE", "SecretKey": "mock"}`
	l, err := net.Listen("unix", "socket")
	if err := errors.Join(err, os.WriteFile("file", []byte(credentials), 0o600)); err != nil {
		t.Fatal(err)
	}
	agent := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"token": "socket", "AccessKey": "SOCKET", "SecretKey": "mock"}`)
	})}}
	agent.Start()
	defer agent.Close()
	signedURL := base64.RawURLEncoding.EncodeToString([]byte("https://kafka.eu-west-1.amazonaws"))
	for want, cfg := range map[string]Config{
		"a=z,\x01auth=Bearer fixed": {SASLMechanism: "OAUTHBEARER", OAuthToken: "fixed", OAuthZid: "z"},
		"Bearer file\x01pool=p":     {SASLMechanism: "OAUTHBEARER", OAuthFile: "file"},
		"Bearer socket":             {SASLMechanism: "OAUTHBEARER", OAuthSocket: "socket"},
		`"FIXED/`:                   {SASLMechanism: "AWS_MSK_IAM", MSKAccessKey: "FIXED", MSKSecretKey: "mock"},
		`"FILE/`:                    {SASLMechanism: "AWS_MSK_IAM", MSKFile: "file"},
		`"SOCKET/`:                  {SASLMechanism: "AWS_MSK_IAM", MSKSocket: "socket"},
		`"ENV/`:                     {SASLMechanism: "AWS_MSK_IAM"},
		"Bearer " + signedURL:       {SASLMechanism: "AWS_MSK_IAM_OAUTHBEARER", MSKRegion: "eu-west-1"},
	} {
		cfg.AWS = awsauth.NewMSK(cfg.MSKRegion)
		mechanism, err := cfg.auth()
		if err != nil {
			t.Fatal(err)
		}
		if _, got, err := mechanism.Authenticate(t.Context(), "b.kafka.eu-west-1.amazonaws.com:9098"); !strings.Contains(string(got), want) {
			t.Errorf("%s sends %q, %v; want %q in it", cfg.SASLMechanism, got, err, want)
		}
	}
	if mechanism, err := (&Config{SASLMechanism: "PLAIN"}).auth(); mechanism != nil || err != nil {
		t.Errorf("PLAIN without a user: %v, %v; want no login", mechanism, err)
	}
}

func TestMSKLoginsWithoutTheSDK(t *testing.T) {
	for cfg, want := range map[Config]error{
		{SASLMechanism: "AWS_MSK_IAM", MSKAccessKey: "FIXED", MSKSecretKey: "mock"}: nil,
		{SASLMechanism: "AWS_MSK_IAM"}:                                              errNoAWS,
		{SASLMechanism: "AWS_MSK_IAM_OAUTHBEARER"}:                                  errNoAWS,
	} {
		mechanism, err := cfg.auth()
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := mechanism.Authenticate(t.Context(), "b.kafka.eu-west-1.amazonaws.com:9098"); !errors.Is(err, want) {
			t.Errorf("%s: got error %v, want %v", cfg.SASLMechanism, err, want)
		}
	}
}
