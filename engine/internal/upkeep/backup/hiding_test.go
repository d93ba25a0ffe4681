package backup

import "testing"

// The copy of a settled block must not hide the input that the installation has, whether it is empty or not.
func TestMergeHidesNoStoredBlock(t *testing.T) {
	for _, repeated := range [][]int{{1, 2, 3}, {2, 3}} {
		w := newWorld(t, 0)
		w.add(3)
		first := w.backUp(Options{}, "copied 1 lost 0 missing 0").ID
		w.repeat(repeated...)
		w.backUp(Options{}, "copied 2 lost 0 missing 0")
		to := w.restored(first)
		w.mergeInto(to, "")
		w.wantIn(to, 1, 2, 3)
	}
}
