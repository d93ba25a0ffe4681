package bucket_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
)

func TestProbesAreNoClusterIDsAndDoNotPileUp(t *testing.T) {
	dir := t.TempDir()
	b, err := local.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	probe := func(p *bucket.Prober) string {
		t.Helper()
		id, err := p.Probe(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	first := &bucket.Prober{Bucket: b}
	old := probe(first)
	if again := probe(first); again != old {
		t.Errorf("got the probes %s and %s, want one write", old, again)
	}
	file := filepath.Join(dir, bucket.ClusterIDPrefix+old)
	if err := os.Chtimes(file, time.Time{}, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	latest := probe(&bucket.Prober{Bucket: b})
	if all, err := bucket.IDsAndProbes(t.Context(), b); err != nil || !slices.Equal(all, []string{latest}) {
		t.Errorf("got %v and %v, want only %s", all, err, latest)
	}
	if ids, err := bucket.ClusterIDs(t.Context(), b); err != nil || len(ids) > 0 {
		t.Errorf("got the cluster IDs %v and %v, want none", ids, err)
	}
}
