package command

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/client"
)

// builtMarks saves since when blocks contain the data of partitions, under the same names as a drain does. The list of
// partitions, the dashboard and a drain on one machine therefore wait for the same time.
type builtMarks struct{ *factory }

// Marks returns the marks of the selected cluster.
func (f *factory) Marks() client.BuiltMarks { return builtMarks{f} }

// BuiltAt implements [client.BuiltMarks].
func (m builtMarks) BuiltAt(ring string, partition int32) time.Time {
	return m.dirs.Mark(m.drainMark(ring, partition))
}

// SetBuiltAt implements [client.BuiltMarks].
func (m builtMarks) SetBuiltAt(ring string, partition int32, at time.Time) {
	_ = m.dirs.SetMark(m.drainMark(ring, partition), at) // without the mark, the next call only waits longer
}

// drainMark identifies the drain of a partition among the marks of this user.
func (f *factory) drainMark(ring string, partition int32) string {
	return fmt.Sprintf("drain %q %q %d", f.cluster.selectingFlags(), ring, partition)
}
