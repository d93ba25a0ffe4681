package assembly

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

func TestReadableSecretsAreReported(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("permissions are not in the mode")
	}
	dir := t.TempDir()
	write := func(name string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte("ingester: {lifecycler: {ring: {kvstore: {etcd: {password: x}}}}}"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
		return path
	}
	var log bytes.Buffer
	e := &Engine{log: slog.New(slog.NewTextHandler(&log, nil)), cfg: config.Default(config.TargetAll, dir)}
	e.cfg.TLS.KeyPath, e.cfg.Tenants.TokenFile = write("node.key", 0o640), write("tokens", 0o644)
	e.warnReadableSecrets()
	if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "tenants.token_file") {
		t.Errorf("log: %s", text)
	}
	log.Reset()
	if err := config.ReadFile(&e.cfg, write("tempod.yaml", 0o644), false); err != nil {
		t.Fatal(err)
	}
	e.warnReadableSecrets()
	if text := log.String(); !strings.Contains(text, "tempod.yaml") {
		t.Errorf("log: %s", text)
	}
}

// TestOnlyTheOwnerReadsData runs a process and checks the permissions of everything that it has written.
func TestOnlyTheOwnerReadsData(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("permissions are not in the mode")
	}
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	e := openedIn(t, data)
	ended, end := context.WithCancel(context.Background())
	end()
	if err := e.Run(ended); err != nil {
		t.Fatal(err)
	}
	files := 0
	err := filepath.WalkDir(data, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has mode %s", path, info.Mode())
		}
		files++
		return err
	})
	if err != nil || files < 5 {
		t.Errorf("%d files, %v", files, err)
	}
}

func TestAdminListenerChecksTheHost(t *testing.T) {
	h := localHost(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for host, want := range map[string]int{"localhost:3201": 200, "LOCALHOST": 200, "127.0.0.1:3201": 200, "[::1]:3201": 200, "10.0.0.1": 200,
		"rebound.example:3201": 421, "localhost.example": 421, "": 421} {
		r, w := httptest.NewRequest(http.MethodGet, "/", http.NoBody), httptest.NewRecorder()
		r.Host = host
		if h.ServeHTTP(w, r); w.Code != want {
			t.Errorf("%q: %d, want %d", host, w.Code, want)
		}
	}
}

func TestLogLevelCanChange(t *testing.T) {
	level := new(slog.LevelVar)
	h := logLevelHandler(level, slog.New(slog.DiscardHandler))
	request := func(method, query string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(method, "/log_level"+query, http.NoBody))
		return w
	}
	if w := request(http.MethodPost, "?log_level=debug"); w.Code != http.StatusOK || level.Level() != slog.LevelDebug {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := request(http.MethodPost, "?log_level=all"); w.Code != http.StatusBadRequest || level.Level() != slog.LevelDebug {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if w := request(http.MethodGet, "?log_level=error"); w.Body.String() != "log_level: debug\n" {
		t.Errorf("%s", w.Body)
	}
	if w := request(http.MethodDelete, ""); w.Code != http.StatusMethodNotAllowed {
		t.Errorf("%d", w.Code)
	}
}

// TestRingSettings checks that the HTTP port shows what ringctl needs, and nothing else.
func TestRingSettings(t *testing.T) {
	c := config.Default(config.TargetAll, t.TempDir())
	c.Ingester.Lifecycler.Ring.ReplicationFactor = 5
	c.Memberlist.JoinMembers = []string{"127.0.0.1:7946"} // a process on its own stores one copy
	var got struct {
		Ingester struct {
			Lifecycler struct {
				Ring map[string]any
			}
		}
		Storage any
	}
	if err := yaml.Unmarshal([]byte(ringSettings(&c)), &got); err != nil {
		t.Fatal(err)
	}
	ring := got.Ingester.Lifecycler.Ring
	if ring["replication_factor"] != 5 || ring["heartbeat_timeout"] != "1m0s" || ring["kvstore"] != nil ||
		fmt.Sprint(got.Storage) != "map[trace:map[wal:map[path:"+c.Storage.Trace.WAL.Path+"]]]" { // no credentials
		t.Errorf("%+v", got)
	}
}
