package shutdown

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

func TestReason(t *testing.T) {
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name, pod string
		status    int
		body      string
		want      stopReason
	}{
		{"upgrade", "t-ingester-2", 200, `{"spec":{"replicas":3}}`, restart},
		{"scaled down", "t-ingester-3", 200, `{"spec":{"replicas":3}}`, scaleDown},
		{"scaled to nothing", "t-ingester-0", 200, `{"spec":{"replicas":0}}`, uninstall},
		{"numbers from 5", "t-ingester-7", 200, `{"spec":{"replicas":3,"ordinals":{"start":5}}}`, restart},
		{"beyond numbers from 5", "t-ingester-8", 200, `{"spec":{"replicas":3,"ordinals":{"start":5}}}`, scaleDown},
		{
			"being deleted", "t-ingester-0", 200,
			`{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"},"spec":{"replicas":3}}`, uninstall,
		},
		{"deleted", "t-ingester-0", 404, `{}`, uninstall},
		{"deleted with its role", "t-ingester-0", 403, `{}`, uninstall},
		{"API server fails", "t-ingester-9", 500, `{}`, restart},
		{"no JSON", "t-ingester-9", 200, `<html>`, restart},
		{"not of a StatefulSet", "ingester", 200, `{"spec":{"replicas":0}}`, restart},
	} {
		t.Run(tt.name, func(t *testing.T) {
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/apis/apps/v1/namespaces/traces/statefulsets/t-ingester" || r.Header.Get("Authorization") != "Bearer secret" {
					t.Errorf("request %s, authorization %q", r.URL, r.Header.Get("Authorization"))
				}
				w.WriteHeader(tt.status)
				_, _ = w.Write([]byte(tt.body))
			}))
			defer api.Close()
			p := &ownPod{URL: api.URL, Namespace: "traces", Name: tt.pod, TokenFile: token, HTTP: api.Client()}
			if got := p.Reason(t.Context()); got != tt.want {
				t.Errorf("reason %v, want %v", got, tt.want)
			}
		})
	}
}

func TestOutsideKubernetes(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	p, err := openPod(t.Context(), "t-ingester-0")
	if p != nil || err != nil || p.Reason(t.Context()) != restart {
		t.Errorf("%v, %v", p, err)
	}
}
