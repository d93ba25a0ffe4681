package spanlog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/twmb/franz-go/pkg/sasl"
	mskiam "github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/ringctl/ringctl/engine/internal/awsauth"
)

// auth returns how to log in, nil for not at all. Credentials are fetched at each login.
func (c *Config) auth() (sasl.Mechanism, error) {
	user, password := c.SASLUsername, string(c.SASLPassword)
	switch strings.ToUpper(c.SASLMechanism) {
	case "", "PLAIN": // Tempo's default, also without a login
		if user == "" {
			return nil, nil
		}
		return plain.Auth{User: user, Pass: password}.AsMechanism(), nil
	case "SCRAM-SHA-256":
		return scram.Auth{User: user, Pass: password}.AsSha256Mechanism(), nil
	case "SCRAM-SHA-512":
		return scram.Auth{User: user, Pass: password}.AsSha512Mechanism(), nil
	case "OAUTHBEARER":
		if countSet(string(c.OAuthToken), c.SASLTokenFile, c.OAuthFile, c.OAuthSocket) != 1 {
			return nil, errors.New("ingest.kafka: OAUTHBEARER needs one of sasl_oauthbearer_token, _token_file, _file_path and _http_socket_path")
		}
		return oauth.Oauth(c.oauthToken), nil
	case "AWS_MSK_IAM":
		m, err := c.mskLogin()
		return mskiam.ManagedStreamingIAM(m.keys), err
	case "AWS_MSK_IAM_OAUTHBEARER":
		m, err := c.mskLogin()
		return oauth.Oauth(m.token), err
	}
	return nil, fmt.Errorf("ingest.kafka.sasl_mechanism: %q is not one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, "+
		"AWS_MSK_IAM, AWS_MSK_IAM_OAUTHBEARER", c.SASLMechanism)
}

func countSet(values ...string) int {
	return len(slices.DeleteFunc(values, func(v string) bool { return v == "" }))
}

func (c *Config) oauthToken(ctx context.Context) (oauth.Auth, error) {
	a := oauth.Auth{Token: string(c.OAuthToken), Zid: c.OAuthZid}
	if c.OAuthExtensions != nil {
		a.Extensions = maps.Clone(*c.OAuthExtensions)
	}
	if c.SASLTokenFile != "" {
		token, err := os.ReadFile(c.SASLTokenFile)
		a.Token = strings.TrimSpace(string(token))
		return a, err
	}
	err := readCredentials(ctx, c.OAuthFile, c.OAuthSocket, c.OAuthSocketTimeout, &a)
	return a, err
}

// mskLogin logs in to Amazon MSK with IAM.
type mskLogin struct {
	cfg *Config
	sdk func() (aws.Config, error)
}

func (c *Config) mskLogin() (mskLogin, error) {
	if countSet(string(c.MSKAccessKey), c.MSKFile, c.MSKSocket) > 1 || (c.MSKAccessKey == "") != (c.MSKSecretKey == "") {
		return mskLogin{}, errors.New("ingest.kafka: set at most one of sasl_msk_iam_access_key with _secret_key, _file_path and _http_socket_path")
	}
	return mskLogin{c, sync.OnceValues(func() (aws.Config, error) {
		return awsauth.Options{Region: c.MSKRegion}.Load(context.Background())
	})}, nil
}

func (m mskLogin) keys(ctx context.Context) (mskiam.Auth, error) {
	c := m.cfg
	a := mskiam.Auth{AccessKey: string(c.MSKAccessKey), SecretKey: string(c.MSKSecretKey), SessionToken: string(c.MSKSessionToken), UserAgent: c.MSKUserAgent}
	if countSet(a.AccessKey, c.MSKFile, c.MSKSocket) > 0 {
		err := readCredentials(ctx, c.MSKFile, c.MSKSocket, c.MSKSocketTimeout, &a)
		return a, err
	}
	sdk, err := m.sdk()
	if err != nil {
		return a, err
	}
	found, err := sdk.Credentials.Retrieve(ctx)
	a.AccessKey, a.SecretKey, a.SessionToken = found.AccessKeyID, found.SecretAccessKey, found.SessionToken
	return a, err
}

// Retrieve implements aws.CredentialsProvider.
func (m mskLogin) Retrieve(ctx context.Context) (aws.Credentials, error) {
	a, err := m.keys(ctx)
	return aws.Credentials{AccessKeyID: a.AccessKey, SecretAccessKey: a.SecretKey, SessionToken: a.SessionToken}, err
}

func (m mskLogin) token(ctx context.Context) (oauth.Auth, error) {
	sdk, err := m.sdk()
	if err != nil {
		return oauth.Auth{}, err
	}
	token, _, err := signer.GenerateAuthTokenFromCredentialsProvider(ctx, sdk.Region, m)
	return oauth.Auth{Token: token}, err
}

// readCredentials decodes the JSON of a file or a Unix socket, if one is named.
func readCredentials(ctx context.Context, file, socket string, timeout time.Duration, into any) (err error) {
	var text []byte
	switch {
	case file != "":
		text, err = os.ReadFile(file)
	case socket != "":
		text, err = getFromSocket(ctx, socket, cmp.Or(timeout, 10*time.Second))
	default:
		return nil
	}
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("credentials from %s: %w", cmp.Or(file, socket), err)
	}
	return nil
}

func getFromSocket(ctx context.Context, socket string, timeout time.Duration) ([]byte, error) {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/", nil)
	if err != nil {
		return nil, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %s", resp.Status)
	}
	return io.ReadAll(io.LimitReader(resp.Body, 1<<20))
}
