package blocksize

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// ranking adds up the bytes of names.
type ranking map[owner]*entry

type entry struct {
	bytes     float64
	estimated bool
}

func (r ranking) add(name owner, bytes float64, estimated bool) {
	e := r[name]
	if e == nil {
		e = new(entry)
		r[name] = e
	}
	e.bytes, e.estimated = e.bytes+bytes, e.estimated || estimated
}

func (r ranking) top(limit int) []traceapi.SizeShare {
	shares := []traceapi.SizeShare{}
	for o, e := range r {
		if bytes := int64(math.Round(e.bytes)); bytes > 0 {
			shares = append(shares, traceapi.SizeShare{Name: o.name, Service: o.service, Bytes: bytes, Estimated: e.estimated})
		}
	}
	slices.SortFunc(shares, func(a, b traceapi.SizeShare) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), strings.Compare(a.Name, b.Name), strings.Compare(a.Service, b.Service))
	})
	return shares[:min(len(shares), limit)]
}

// rank fills the rankings of a size whose other fields are set.
func (m *measurement) rank(size *traceapi.Size, limit int) {
	attributes, others, services, names := ranking{}, ranking{}, ranking{}, ranking{}
	isScaled := size.MeasuredBlocks < size.Blocks
	addKey := func(scope columnar.Scope, key string, bytes float64, estimated bool) {
		if name, isAttribute := nameOf(scope, key); isAttribute {
			attributes.add(owner{name: name}, bytes, estimated)
		} else {
			others.add(owner{name: name}, bytes, estimated)
		}
	}
	inColumns := sum(m.columns)
	withOverhead := float64(size.Bytes) / max(inColumns, 1) // services share the rest of the blocks by their size
	addOwner := func(o owner, bytes float64) {
		services.add(owner{name: cmp.Or(o.service, "(no service)")}, bytes*withOverhead, true)
		names.add(o, bytes*withOverhead, true)
	}
	for column, bytes := range m.columns {
		d := m.shares[column]
		if d == nil {
			addKey(column.Scope, column.Key, bytes, isScaled)
			services.add(owner{name: notSampled}, bytes*withOverhead, true)
			names.add(owner{name: notSampled}, bytes*withOverhead, true)
			continue
		}
		scale, isShared := bytes/sum(d.keys), column.Key == "" && column.Scope != columnar.ScopeIntrinsic
		for key, part := range d.keys {
			addKey(column.Scope, key, part*scale, isScaled || isShared)
		}
		for o, part := range d.owners {
			addOwner(o, part*scale)
		}
	}
	rest := "(footers, indexes and summaries)"
	if len(size.Missing) > 0 {
		rest = "(footers, indexes, summaries and unread blocks)"
	}
	others.add(owner{name: rest}, float64(size.Bytes)-inColumns, isScaled)
	size.Attributes, size.Others = attributes.top(limit), others.top(limit)
	size.Services, size.SpanNames = services.top(limit), names.top(limit)
}

// notSampled stands for the owners of columns in which the sample has no value.
const notSampled = "(not in the sample)"

// fixedNames describes the fields with keyFixed.
var fixedNames = map[columnar.Scope]string{
	columnar.ScopeIntrinsic: "(IDs, times, kinds and statuses of spans)",
	columnar.ScopeEvent:     "(names and times of events)",
	columnar.ScopeLink:      "(IDs of links)",
}

func nameOf(scope columnar.Scope, key string) (name string, isAttribute bool) {
	switch {
	case key == keyFixed, key == "" && scope == columnar.ScopeIntrinsic:
		return fixedNames[scope], false
	case key == keyMore, key == "":
		return "(other " + scope.String() + " attributes)", true
	case scope == columnar.ScopeIntrinsic && key == columnar.KeyName:
		return "(names of spans)", false
	case scope == columnar.ScopeIntrinsic:
		return "span:" + key, true
	}
	return scope.String() + "." + key, true
}
