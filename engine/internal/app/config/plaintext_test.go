package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestCredentialsTravelInPlainTextOnlyOnRequest(t *testing.T) {
	for _, name := range []string{"CONSUL_HTTP_TOKEN", "CONSUL_HTTP_TOKEN_FILE", "CONSUL_HTTP_SSL"} {
		t.Setenv(name, "")
	}
	const (
		kafka    = "{distributor: {write_path: kafka}, ingest: {kafka: {sasl_username: u, sasl_password: p, %s}}}"
		receiver = "distributor: {receivers: {kafka: {auth: {sasl: {username: u, password: p}}, %s}}}"
		redis    = "cache: {caches: [{roles: [bloom], redis: {%s}}]}"
		etcd     = "ingester: {lifecycler: {ring: {kvstore: {store: etcd, etcd: {username: u, password: p, %s}}}}}"
		consul   = "ingester: {lifecycler: {ring: {kvstore: {store: consul, consul: {%s}}}}}"
	)
	for _, tt := range []struct {
		file, keys string
		isRefused  bool
	}{
		{kafka, `address: "k:1"`, true},
		{kafka, `address: "localhost:1,k:1"`, true},
		{kafka, `address: "k:1", tls_enabled: null`, true},
		{kafka, `address: "k:1", tls_ca_path: ca.pem`, true},
		{kafka, `address: "k:1", sasl_mechanism: OAUTHBEARER, sasl_oauthbearer_token: t`, true},
		{kafka, `address: "k:1", sasl_mechanism: AWS_MSK_IAM`, true},
		{kafka, `address: "k:1", sasl_mechanism: scram-sha-256`, false},
		{kafka, `address: "k:1", tls_enabled: false`, false},
		{kafka, `address: "k:1", tls_enabled: true`, false},
		{kafka, `address: "localhost:1"`, false},
		{receiver, `brokers: ["k:1"]`, true},
		{receiver, `brokers: ["k:1"], tls: {}`, false},
		{receiver, `brokers: ["k:1"], tls: {insecure: true}`, false},
		{redis, `endpoint: "r:1", password: p`, true},
		{redis, `endpoint: "r:1", master_name: m, sentinel_password: p`, true},
		{redis, `endpoint: "r:1", password: p, tls_enabled: false`, false},
		{redis, `endpoint: "127.0.0.1:1", password: p`, false},
		{redis, `endpoint: "r:1"`, false},
		{etcd, `endpoints: ["e:1"]`, true},
		{etcd, `endpoints: ["http://e:1", "https://f:1"]`, true},
		{etcd, `endpoints: ["localhost:1", "https://f:1"]`, true},
		{etcd, `endpoints: ["https://e:1", "f:1"]`, false},
		{etcd, `endpoints: ["http://e:1"]`, false},
		{etcd, `endpoints: ["e:1"], tls_enabled: false`, false},
		{etcd, `endpoints: ["e:1"], tls_enabled: true`, false},
		{consul, `host: "c:1", acl_token: t`, true},
		{consul, `host: "http://c:1", acl_token: t`, false},
		{consul, `host: "https://c:1", acl_token: t`, false},
		{consul, `acl_token: t`, false},
		{consul, `host: "c:1"`, false},
	} {
		text := fmt.Sprintf(tt.file, tt.keys)
		c := Default(TargetAll, "data")
		if err := Parse(&c, []byte(text)); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		err := c.Validate()
		if isRefused := strings.Contains(fmt.Sprint(err), "in plain text"); isRefused != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal: %t", text, err, tt.isRefused)
		}
	}
	t.Setenv("CONSUL_HTTP_TOKEN", "t")
	if !(&ConsulConfig{Host: "c:1"}).exposesToken() {
		t.Error("the token in the environment is overlooked")
	}
}
