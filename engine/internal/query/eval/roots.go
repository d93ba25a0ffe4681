package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// Roots holds the first roots and the times of some traces of a segment, which other segments decide. It is immutable.
type Roots struct {
	Traces []uint32 // numbers in the segment, ascending
	Of     []Root   // parallel to Traces
	Texts  *columnar.Dict

	Timed []uint32 // like Traces
	Times []Times  // parallel to Timed
}

// Times holds the first start and the last end of a trace, in Unix ns.
type Times struct{ Start, End int64 }

// Root holds the name and the service of a root span, each as an entry of [Roots.Texts] plus 1.
type Root struct{ Name, Service uint32 }

// SetRoots replaces the roots and times that [TraceSummaries], getters and conditions see, until the next Begin.
func (s *Scan) SetRoots(r *Roots) { s.roots = r }

// times returns the times of a trace, or nil if r lacks them. r may be nil.
func (r *Roots) times(t uint32) *Times {
	if r != nil {
		if at, ok := slices.BinarySearch(r.Timed, t); ok {
			return &r.Times[at]
		}
	}
	return nil
}

// find returns the root of a trace if r has it. r may be nil.
func (r *Roots) find(t uint32) (name, service []byte, ok bool) {
	if r == nil {
		return nil, nil, false
	}
	at, ok := slices.BinarySearch(r.Traces, t)
	if !ok {
		return nil, nil, false
	}
	return orEmpty(r.Texts.Bytes(int(r.Of[at].Name - 1))), orEmpty(r.Texts.Bytes(int(r.Of[at].Service - 1))), true
}
