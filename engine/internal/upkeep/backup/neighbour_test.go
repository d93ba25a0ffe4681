package backup

import "testing"

// newWithoutNeighbour returns a world whose backup has the spans 1 to 3. Settling has left two of them to a neighbour,
// which the source has lost before the next backup.
func newWithoutNeighbour(t *testing.T) *world {
	w := newWorld(t, 0)
	w.add(3)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.repeat(2, 3)
	w.lose(0)
	w.wantIn(w.src, 1)
	return w
}

func TestMergeRestoresSpansOfALostNeighbour(t *testing.T) {
	w := newWithoutNeighbour(t)
	w.mergeInto(w.src, "")
	w.wantIn(w.src, 1, 2, 3)
}

func TestBackupKeepsSpansOfALostNeighbour(t *testing.T) {
	w := newWithoutNeighbour(t)
	w.backUp(Options{}, "copied 1 lost 1 missing 0")
	w.prune()
	w.want(1, 2, 3)
}

// Release 0.5.0 merges a settled block like any other, and its output does not say that it may lack spans.
func TestBackupDoubtsAMergeOfASettledBlock(t *testing.T) {
	w := newWithoutNeighbour(t)
	w.add(1)
	w.mergeWithLineage(0, 1)
	w.backUp(Options{}, "copied 1 lost 1 missing 0")
	w.want(1, 2, 3, 4)
}

// The installation has what settling has kept, and the backup has the input. Once the installation has lost the
// neighbour, the two share no span, but the input would be hidden.
func TestMergeWritesNoHiddenBlock(t *testing.T) {
	w := newWorld(t, 0)
	w.add(2)
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	w.repeat(1, 2)
	w.lose(0)
	w.mergeInto(w.src, "")
	w.wantIn(w.src, 1, 2)
}
