package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/textforms"
)

func TestFileFromWindows(t *testing.T) {
	t.Setenv("LEVEL", "warn")
	textforms.Each(t, func(t *testing.T, write func(string) string) {
		c := Default(TargetAll, "data")
		err := ReadFile(&c, write("server:\n  log_level: ${LEVEL}\n  log_format: ${NO_FORMAT:-json}\n"), true)
		if err != nil || c.Server.LogLevel != "warn" || c.Server.LogFormat != "json" {
			t.Errorf("got %q, %q and %v, want warn and json", c.Server.LogLevel, c.Server.LogFormat, err)
		}
	})
}

func TestReferenceWithoutExpansionNamesTheFlag(t *testing.T) {
	t.Setenv("TRACES", "/volume")
	for text, want := range map[string]string{
		`storage: {trace: {local: {path: "${TRACES}/blocks"}}}`: "error",
		`storage: {trace: {local: {path: "${NOT_SET}"}}}`:       "warning",
		`server: {http_listen_port: "${NOT_SET:-3200}"}`:        "error",
		`server: {log_level: "${NOT_SET}"}`:                     "error",
		`target: all # ${TRACES}`:                               "nothing",
		`instance: {id: "${1}"}`:                                "nothing",
	} {
		file := filepath.Join(t.TempDir(), "tempod.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c := Default(TargetAll, "data")
		err := ReadFile(&c, file, false)
		if err == nil {
			err = c.Validate()
		}
		got := "nothing"
		if strings.Contains(fmt.Sprint(err), "--config.expand-env") {
			got = "error"
		} else if strings.Contains(fmt.Sprint(c.Warnings()), "--config.expand-env") {
			got = "warning"
		}
		if got != want {
			t.Errorf("%s: got %s (%v), want %s", text, got, err, want)
		}
	}
}

func TestKafkaAddressSelectsTheWritePath(t *testing.T) {
	const kafka = "ingest: {kafka: {address: 'k:9092', topic: t}}\n"
	for file, want := range map[string]string{
		kafka:                         PathKafka,
		kafka + "target: distributor": PathKafka,
		kafka + "distributor: {write_path: replicated}":           PathReplicated,
		"ingest: {kafka: {address: 'localhost:9092', topic: ''}}": PathReplicated, // the defaults of Tempo 3
	} {
		cfg := Default(TargetAll, t.TempDir())
		if err := Parse(&cfg, []byte(file)); err != nil || cfg.Distributor.WritePath != want {
			t.Errorf("%q: got %s and %v, want %s", file, cfg.Distributor.WritePath, err, want)
		}
	}
}
