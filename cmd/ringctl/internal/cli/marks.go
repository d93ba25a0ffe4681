package cli

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/client"
)

// builtMarks saves since when blocks contain the data of partitions, under the same names as a drain does. The list of
// partitions, the dashboard and a drain on one machine therefore wait for the same time.
type builtMarks struct{ *Factory }

// Marks returns the marks of the selected cluster.
func (f *Factory) Marks() client.BuiltMarks { return builtMarks{f} }

// BuiltAt implements [client.BuiltMarks].
func (m builtMarks) BuiltAt(ring string, partition int32) time.Time {
	return m.Dirs.Mark(m.DrainMark(ring, partition))
}

// SetBuiltAt implements [client.BuiltMarks].
func (m builtMarks) SetBuiltAt(ring string, partition int32, at time.Time) {
	_ = m.Dirs.SetMark(m.DrainMark(ring, partition), at) // without the mark, the next call only waits longer
}

// DrainMark identifies the drain of a partition among the marks of this user.
func (f *Factory) DrainMark(ring string, partition int32) string {
	return fmt.Sprintf("drain %q %q %d", f.Cluster.SelectingFlags(), ring, partition)
}
