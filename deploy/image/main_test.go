package main

import (
	"path/filepath"
	"slices"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/partial"
)

func TestLayoutHasEachArchitectureOnce(t *testing.T) {
	dir := t.TempDir()
	for _, arch := range []string{"arm64", "amd64", "arm64"} {
		if err := run(dir, "tempod", "1.2.3", arch, "main.go"); err != nil {
			t.Fatal(err)
		}
	}
	top, err := layout.ImageIndexFromPath(filepath.Join(dir, "tempod"))
	if err != nil {
		t.Fatal(err)
	}
	indexes, err := partial.FindIndexes(top, func(v1.Descriptor) bool { return true })
	if err != nil || len(indexes) != 1 {
		t.Fatalf("got %d indexes (%v), want 1", len(indexes), err)
	}
	manifest, err := indexes[0].IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, m := range manifest.Manifests {
		got = append(got, m.Platform.String())
	}
	if want := []string{"linux/amd64", "linux/arm64"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTheImageOpensTheAPIAndTheReceivers(t *testing.T) {
	dir := t.TempDir()
	if err := run(dir, "tempod", "1.2.3", "amd64", "main.go"); err != nil {
		t.Fatal(err)
	}
	top, err := layout.ImageIndexFromPath(filepath.Join(dir, "tempod"))
	if err != nil {
		t.Fatal(err)
	}
	all := func(v1.Descriptor) bool { return true }
	indexes, err := partial.FindIndexes(top, all)
	if err != nil {
		t.Fatal(err)
	}
	images, err := partial.FindImages(indexes[0], all)
	if err != nil {
		t.Fatal(err)
	}
	file, err := images[0].ConfigFile()
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(file.Config.Env, "TEMPOD_LISTEN_ADDRESS=0.0.0.0") {
		t.Errorf("got the environment %q", file.Config.Env)
	}
}
