package config

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDefaultsOfZonesAndOfHiding(t *testing.T) {
	const zone = "target: ingester\ninstance: {zone: a}\n"
	for _, c := range []struct {
		text, tempoFile string
		follows, hides  bool
	}{
		{text: "target: ingester"},
		{text: zone, follows: true},
		{text: zone + "ingester: {lifecycler: {ring: {zone_awareness_enabled: false}}}"},
		{text: zone + "ingester: {lifecycler: {ring: {zone_awareness_enabled: true}}}"},
		{text: zone + "ingester: {lifecycler: {ring: {replication_factor: 1}}}"},
		{text: "storage: {trace: {backend: s3}}", hides: true},
		{text: "storage: {trace: {backend: s3, shared_with_tempo: false}}"},
		{text: "storage: {trace: {shared_with_tempo: true}}", hides: true},
		{tempoFile: "tenant/index.json.gz", hides: true},
		{tempoFile: "~index/index.json.gz"},
	} {
		cfg := Default(TargetAll, t.TempDir())
		if err := Parse(&cfg, []byte(c.text)); err != nil {
			t.Fatal(err)
		}
		if c.tempoFile != "" {
			if err := os.MkdirAll(filepath.Join(cfg.Storage.Trace.Local.Path, c.tempoFile), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if cfg.followsZones() != c.follows || HidesBlocks(&cfg) != c.hides {
			t.Errorf("%+v: got follows %t and hides %t", c, cfg.followsZones(), HidesBlocks(&cfg))
		}
	}
}
