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
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	mskiam "github.com/twmb/franz-go/pkg/sasl/aws"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/ringctl/ringctl/internal/support/textfile"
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
		return mskiam.ManagedStreamingIAM(c.mskKeys), c.validateMSK()
	case "AWS_MSK_IAM_OAUTHBEARER":
		return oauth.Oauth(c.mskToken), c.validateMSK()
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
		token, err := textfile.Read(c.SASLTokenFile)
		a.Token = strings.TrimSpace(string(token))
		return a, err
	}
	err := readCredentials(ctx, c.OAuthFile, c.OAuthSocket, c.OAuthSocketTimeout, &a)
	return a, err
}

// AWS gives logins to Amazon MSK access to the AWS SDK, which ringctl does not link.
type AWS interface {
	// Keys returns the credentials that the SDK finds.
	Keys(context.Context) (mskiam.Auth, error)
	// Token signs a token for OAUTHBEARER.
	Token(context.Context, mskiam.Auth) (string, error)
}

var errNoAWS = errors.New("this program has no AWS SDK: use AWS_MSK_IAM with sasl_msk_iam_access_key, _file_path or _http_socket_path")

func (c *Config) validateMSK() error {
	if countSet(string(c.MSKAccessKey), c.MSKFile, c.MSKSocket) > 1 || (c.MSKAccessKey == "") != (c.MSKSecretKey == "") {
		return errors.New("ingest.kafka: set at most one of sasl_msk_iam_access_key with _secret_key, _file_path and _http_socket_path")
	}
	return nil
}

func (c *Config) mskKeys(ctx context.Context) (mskiam.Auth, error) {
	a := mskiam.Auth{AccessKey: string(c.MSKAccessKey), SecretKey: string(c.MSKSecretKey), SessionToken: string(c.MSKSessionToken), UserAgent: c.MSKUserAgent}
	if countSet(a.AccessKey, c.MSKFile, c.MSKSocket) > 0 {
		err := readCredentials(ctx, c.MSKFile, c.MSKSocket, c.MSKSocketTimeout, &a)
		return a, err
	}
	if c.AWS == nil {
		return a, errNoAWS
	}
	a, err := c.AWS.Keys(ctx)
	a.UserAgent = c.MSKUserAgent
	return a, err
}

func (c *Config) mskToken(ctx context.Context) (oauth.Auth, error) {
	if c.AWS == nil {
		return oauth.Auth{}, errNoAWS
	}
	keys, err := c.mskKeys(ctx)
	if err != nil {
		return oauth.Auth{}, err
	}
	token, err := c.AWS.Token(ctx, keys)
	return oauth.Auth{Token: token}, err
}

// readCredentials decodes the JSON of a file or a Unix socket, if one is named.
func readCredentials(ctx context.Context, file, socket string, timeout time.Duration, into any) (err error) {
	var text []byte
	switch {
	case file != "":
		text, err = textfile.Read(file)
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
