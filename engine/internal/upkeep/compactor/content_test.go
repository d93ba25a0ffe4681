package compactor

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// storedHashes returns the number of spans whose content hash a block stores, and checks these hashes.
func storedHashes(t *testing.T, b *catalogtest.Bucket, m *block.Meta) (stored int) {
	t.Helper()
	opened, err := block.Open(t.Context(), b, "t", m.ID, block.OpenOptions{})
	if err != nil {
		t.Fatal(err)
	}
	seg := opened.Segments()[0]
	for _, column := range seg.Columns(nil, columnar.ScopeIntrinsic, columnar.KeyContent) {
		var hashes columnar.Vector
		if err := column.Read(t.Context(), nil, &hashes); err != nil {
			t.Fatal(err)
		}
		for row := range uint32(seg.Info().Rows) {
			if hashes.Int(row) == 0 {
				continue
			}
			stored++
			if err := columnar.EachHash(t.Context(), seg, []uint32{row}, func(_ uint32, hash uint64) {
				if got, want := trace.Content(hashes.Int(row)), trace.ContentOf(hash); got != want {
					t.Errorf("row %d: got the hash %d, want %d", row, got, want)
				}
			}); err != nil {
				t.Fatal(err)
			}
		}
	}
	return stored
}

func TestReplicatedSpansKeepTheirHashesUntilTheyAreSettled(t *testing.T) {
	for _, tc := range []struct {
		name     string
		copies   [2]int // in the first merges of two groups of three spans
		settling *Settling
		want     int
	}{
		{"replicated", [2]int{3, 3}, nil, 6},
		{"replicated in part", [2]int{1, 3}, nil, 3},
		{"a single node", [2]int{1, 1}, nil, 0},
		{"settled", [2]int{3, 3}, new(Settling), 0},
	} {
		b, second := new(catalogtest.Bucket), Job{Tenant: "t", Settling: tc.settling}
		for group, copies := range tc.copies {
			first := Job{Tenant: "t"}
			spans := []catalogtest.Span{
				{Trace: 1, Number: 1 + group}, {Trace: 2, Number: 3 + group}, {Trace: 3 + group, Number: 5 + group},
			}
			for range copies {
				first.Inputs = append(first.Inputs, catalogtest.UploadBlock(t, b, "t", scriptNow, scriptNow, spans))
			}
			m, err := execute(t.Context(), b, "t", first, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			second.Inputs = append(second.Inputs, m)
		}
		dir := t.TempDir()
		var m *block.Meta
		var err error
		if tc.settling != nil {
			m, err = Settle(t.Context(), b, b, second, dir)
		} else {
			m, err = Merge(t.Context(), b, "t", second, dir)
		}
		if err == nil {
			err = Publish(t.Context(), b, filepath.Join(dir, "t", m.ID), m, time.Now())
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := storedHashes(t, b, m); got != tc.want || m.Spans != 6 {
			t.Errorf("%s: got %d hashes for %d spans, want %d for 6", tc.name, got, m.Spans, tc.want)
		}
	}
}

func TestAMergeThatLeavesOutCopiesKeepsTheHashes(t *testing.T) {
	for copies, want := range map[int]int{1: 0, 3: 2} {
		b, job := new(catalogtest.Bucket), Job{Tenant: "t"}
		spans := []catalogtest.Span{{Trace: 1, Number: 1}, {Trace: 2, Number: 2}}
		for range copies {
			job.Inputs = append(job.Inputs, catalogtest.UploadBlock(t, b, "t", scriptNow, scriptNow, spans))
		}
		own, folder, dir := job.Inputs[0].ID, filepath.Join(t.TempDir(), "own"), t.TempDir()
		if err := block.Download(t.Context(), b, "t", own, folder); err != nil {
			t.Fatal(err)
		}
		m, err := MergeWithOwn(t.Context(), b, job, dir, func(_, id string) []string {
			return map[string][]string{own: {folder}}[id]
		})
		if err == nil {
			err = Publish(t.Context(), b, filepath.Join(dir, "t", m.ID), m, scriptNow)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := storedHashes(t, b, m); got != want || m.Spans != 2 {
			t.Errorf("%d copies: got %d hashes for %d spans, want %d for 2", copies, got, m.Spans, want)
		}
	}
}
