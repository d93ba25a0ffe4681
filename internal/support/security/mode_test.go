package security

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
)

func TestOptionalTLS(t *testing.T) {
	cfg, err := WriteCertificates(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto, " ", r.TLS != nil) })}
	ended := make(chan error)
	go func() { ended <- server.Serve(OptionalTLS(l, s.Clients())) }()
	defer func() { _, _ = server.Close(), <-ended }()
	silent, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: s.Nodes().Clone(), ForceAttemptHTTP2: true}}
	for scheme, want := range map[string]string{"http": "HTTP/1.1 false", "https": "HTTP/2.0 true"} {
		resp, err := client.Get(scheme + "://" + l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(resp.Body)
		if resp.Body.Close(); string(got) != want {
			t.Errorf("%s: got %q and %v, want %q", scheme, got, err, want)
		}
	}
}
