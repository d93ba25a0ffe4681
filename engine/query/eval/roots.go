package eval

import (
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
)

// Roots holds the first roots of some traces of a segment, which lie in other segments. It is immutable.
type Roots struct {
	Traces []uint32 // numbers in the segment, ascending
	Of     []Root   // parallel to Traces
	Texts  *columnar.Dict
}

// Root holds the name and the service of a root span, each as an entry of [Roots.Texts] plus 1.
type Root struct{ Name, Service uint32 }

// SetRoots replaces the roots that [TraceSummaries], getters and conditions see, until the next Begin.
func (s *Scan) SetRoots(r *Roots) { s.roots = r }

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
