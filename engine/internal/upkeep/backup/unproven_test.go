package backup

import "testing"

// Release 0.6.0 released the input of a settled block although the neighbour was lost.
func TestReleasesOfEarlierBackupsNeedProof(t *testing.T) {
	w := newWorld(t, 2)
	w.add(3)
	w.backUp(Options{}, "copied 3 lost 0 missing 0")
	input := blockKey{"a", w.blocks[2].ID}
	w.repeat(4, 5)
	w.lose(2)
	w.merge(0, 1)
	_, err := w.try(Options{})
	w.must(err)
	m, err := w.copy().Read(t.Context(), "")
	w.must(err)
	m.Proven, m.Blocks = false, nil
	for _, b := range w.blocks {
		e := newEntry(b)
		e.Objects = w.copy().sizesOf(e.blockKey)
		m.Blocks = append(m.Blocks, e)
	}
	w.must(writeJSON(t.Context(), w.dst, runPrefix+m.ID+manifestSuffix, m))

	if got := w.prune().Blocks; got != 2 || !w.copy().has(input.folder()+"meta.json") {
		t.Errorf("got %d blocks pruned and %q, want 2, and not %s", got, w.dst.Names(), input)
	}
	w.backUp(Options{}, "copied 0 lost 1 missing 0")
	w.prune()
	w.want(1, 2, 3, 4, 5)
}
