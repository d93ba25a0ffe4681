package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestANodeBeyondLoopbackNeedsACredential(t *testing.T) {
	const (
		accepted = "<nil>"
		joins    = "memberlist: {join_members: [other]}\n"
		certs    = "cert_path: c, key_path: k"
		ownCerts = "server: {grpc_tls_config: {cert_file: c, key_file: k"
	)
	for text, want := range map[string]string{
		"":                                       accepted,
		"server: {http_listen_address: 0.0.0.0}": accepted,
		"server: {grpc_listen_address: 0.0.0.0}": "by gRPC could",
		"memberlist: {bind_addr: [127.0.0.2]}":   accepted,
		"memberlist: {bind_addr: ['::1']}":       accepted,
		"memberlist: {bind_addr: [10.0.0.1]}":    "by gRPC or gossip could",
		"target: ingester":                       "tls.trusted_network: true",

		joins: "by gRPC or gossip could",
		joins + "server: {grpc_listen_address: localhost}":             "by gossip could",
		joins + "tls: {trusted_network: true}":                         accepted,
		joins + "tls: {cluster_secret_file: s}":                        accepted,
		joins + "tls: {cluster_secret_file: s, mode: accept}":          accepted,
		joins + "tls: {cluster_secret_file: s, trusted_network: true}": "remove one of them",
		joins + "tls: {" + certs + ", ca_path: a}":                     accepted,
		joins + "tls: {" + certs + "}":                                 "by gRPC or gossip could",
		joins + "tls: {cluster_secret_file: s}\n" + ownCerts + "}}":    "by gRPC could",
		joins + ownCerts + ", client_ca_file: a}}":                     "by gossip could",
	} {
		c := Default(TargetAll, "data")
		if err := Parse(&c, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(CheckNodeAccess(&c)); !strings.Contains(got, want) {
			t.Errorf("%s\ngot %s, want %s", text, got, want)
		}
	}
}
