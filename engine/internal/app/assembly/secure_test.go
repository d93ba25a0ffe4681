package assembly

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/preflight"
	"github.com/ringctl/ringctl/engine/internal/app/status"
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
	logger, cfg := slog.New(slog.NewTextHandler(&log, nil)), config.Default(config.TargetAll, dir)
	cfg.TLS.KeyPath, cfg.Tenants.TokenFile = write("node.key", 0o640), write("tokens", 0o644)
	preflight.WarnReadableSecrets(&cfg, logger)
	if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "tenants.token_file") {
		t.Errorf("log: %s", text)
	}
	log.Reset()
	if err := config.ReadFile(&cfg, write("tempod.yaml", 0o644), false); err != nil {
		t.Fatal(err)
	}
	preflight.WarnReadableSecrets(&cfg, logger)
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
	if err := yaml.Unmarshal([]byte(status.RingSettings(&c)), &got); err != nil {
		t.Fatal(err)
	}
	ring := got.Ingester.Lifecycler.Ring
	if ring["replication_factor"] != 5 || ring["heartbeat_timeout"] != "1m0s" || ring["kvstore"] != nil ||
		fmt.Sprint(got.Storage) != "map[trace:map[wal:map[path:"+c.Storage.Trace.WAL.Path+"]]]" { // no credentials
		t.Errorf("%+v", got)
	}
}
