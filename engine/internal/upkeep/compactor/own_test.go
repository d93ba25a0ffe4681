package compactor

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// A merge with an own block has every span once and replaces all inputs, whatever has become of the own copy. It reads
// the data of that block from the bucket only if the copy is of no use.
func TestMergeWithOwn(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(data []byte) []byte
		fetches bool
	}{
		"sound":           {func(data []byte) []byte { return data }, false},
		"another version": {func(data []byte) []byte { return append(data, 0) }, true},
		"a damaged page":  {func(data []byte) []byte { clear(data[4 : len(data)/8]); return data }, true},
		"a damaged end":   {func(data []byte) []byte { data[len(data)-20]++; return data }, true},
	} {
		t.Run(name, func(t *testing.T) {
			b, job := twoBlocks(t)
			own, folder := job.Inputs[1], filepath.Join(t.TempDir(), "own")
			copies := []catalogtest.Span{{Trace: 1, Number: 1}, {Trace: 3, Number: 5}}
			copied := catalogtest.UploadBlock(t, b, "t", scriptNow, scriptNow, copies)
			copied.Received = scriptNow.Add(1e9)
			job.Inputs, job.Replaces = append(job.Inputs, copied), append(job.Replaces, copied.ID)
			if err := block.Download(t.Context(), b, "t", own.ID, folder); err != nil {
				t.Fatal(err)
			}
			data, err := os.ReadFile(filepath.Join(folder, block.DataName))
			if err == nil {
				err = os.WriteFile(filepath.Join(folder, block.DataName), c.change(data), 0o600)
			}
			if err != nil {
				t.Fatal(err)
			}
			fetched, dir := make(chan bool, 1000), t.TempDir()
			b.Before = func(_, name string) error {
				if name == block.Path("t", own.ID)+block.DataName {
					fetched <- true
				}
				return nil
			}
			m, err := MergeWithOwn(t.Context(), b, job, dir, func(_, id string) []string {
				return map[string][]string{own.ID: {filepath.Join(dir, "absent"), folder}}[id]
			})
			if err == nil {
				err = Publish(t.Context(), b, filepath.Join(dir, "t", m.ID), m, scriptNow)
			}
			if err != nil {
				t.Fatal(err)
			}
			got, want := readAll(t, b), []int{1, 2, 3, 4, 5}
			if !slices.Equal(got, want) || !slices.Equal(m.Replaces, job.Replaces) {
				t.Errorf("got the spans %v in place of %v, want %v in place of %v", got, m.Replaces, want, job.Replaces)
			}
			if got := len(fetched) > 0; got != c.fetches {
				t.Errorf("got a download of the own block: %v, want %v", got, c.fetches)
			}
			if !c.fetches && !m.Received.Equal(copied.Received) {
				t.Errorf("got the arrival %v, want that of the block that was left out, %v", m.Received, copied.Received)
			}
		})
	}
}
