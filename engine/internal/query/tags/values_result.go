package tags

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// sizeTagValue is the estimated memory of a value without its text.
const sizeTagValue = 40

// ValuesRequest asks for the values of an attribute or intrinsic.
type ValuesRequest struct {
	Tag string // TraceQL identifier such as resource.service.name, .x, name or span:name
	// Query selects the spans. It may be incomplete, as in { resource.service.name = "cart" && span.http.method = },
	// because editors offer values while a query is typed.
	Query      string
	Start, End int64 // Unix ns; only segments with a span in [Start, End]; 0: open
	Limit      int   // most values; 0: unlimited
	MaxStale   int   // stop after so many known values in a row; 0: never
	MaxBytes   int   // most bytes of all values; 0: unlimited
	Tenant     string
	Traces     *Traces // nil: all
}

// ValuesResult is a complete or partial result. If there are more values than the limits allow, it contains the first
// in their order. Of long text it may contain others, and Partial then says so.
type ValuesResult struct {
	Values  []Value // in the order of Compare
	Next    *Value  // the first value beyond Limit or MaxBytes; nil: there is none
	Cut     bool    // values are missing because of MaxBytes
	Stats   eval.Stats
	Partial []gap.Gap // what else is missing and why; empty: nothing

	Limit, MaxBytes int // of the request, for Merge
}

// Type is the type of a [Value].
type Type uint8

var typeNames = [...]string{"string", "int", "float", "bool", "duration", "keyword"}

// String returns the name in the API.
func (t Type) String() string {
	if t < numTypes {
		return typeNames[t]
	}
	return "invalid"
}

// Value is one value of a tag. Equal values are ==.
type Value struct {
	Type Type
	Str  string // of String and Keyword
	Num  int64  // of all others: the number, 0 or 1, ns, or the bits of the float
}

// Text formats the value for the API.
func (v Value) Text() string {
	switch v.Type {
	case Int:
		return strconv.FormatInt(v.Num, 10)
	case Float:
		return strconv.FormatFloat(v.float(), 'g', -1, 64)
	case Bool:
		return strconv.FormatBool(v.Num != 0)
	case Duration:
		return traceql.Static{Type: traceql.TypeDuration, Int: v.Num}.String()
	}
	return v.Str
}

func (v Value) float() float64 { return math.Float64frombits(uint64(v.Num)) }

// Compare orders values by type, then by size or bytes.
func (v Value) Compare(o Value) int {
	if v.Type != o.Type {
		return cmp.Compare(v.Type, o.Type)
	}
	if v.Type == Float {
		if c := cmp.Compare(v.float(), o.float()); c != 0 {
			return c
		}
	}
	return cmp.Or(cmp.Compare(v.Num, o.Num), strings.Compare(v.Str, o.Str))
}

// Size estimates the memory of the result in bytes.
func (r *ValuesResult) Size() int64 {
	n := int64(0)
	for i := range r.Values {
		n += r.Values[i].size()
	}
	return n
}

// size estimates the memory of a value in a list.
func (v *Value) size() int64 { return sizeTagValue + int64(len(v.Str)) }

// Merge adds another part of the result and takes over its memory. The error is that of ctx.
func (r *ValuesResult) Merge(ctx context.Context, o *ValuesResult) error {
	r.Stats.Add(o.Stats)
	r.AddGaps(o.Partial...)
	r.Limit, r.MaxBytes = tighter(r.Limit, o.Limit), tighter(r.MaxBytes, o.MaxBytes)
	all := valueSet{limit: r.Limit, maxBytes: r.MaxBytes, list: append(r.Values, o.Values...), over: r.Next}
	if all.over == nil || o.Next != nil && o.Next.Compare(*all.over) < 0 {
		all.over = o.Next
	}
	err := all.trim(ctx)
	r.Values, r.Next, r.Cut = all.list, all.over, all.cutByBytes()
	return err
}

// valueSet keeps the smallest values added, within the limits. The order of additions does not change the result.
type valueSet struct {
	limit, maxBytes int // 0: unlimited
	list            []Value
	have            map[Value]struct{}
	bytes           int    // approximate size of list
	over            *Value // the smallest value left out; nil: none
}

// room is the number of values or bytes beyond the limits at which the list is trimmed.
const room = 1024

// add reports whether the value is new and within the limits. The error is that of ctx.
func (s *valueSet) add(ctx context.Context, v Value) (fresh bool, err error) {
	if s.over != nil && v.Compare(*s.over) >= 0 {
		return false, nil
	}
	if _, ok := s.have[v]; ok {
		return false, nil
	}
	if s.have == nil {
		s.have = make(map[Value]struct{})
	}
	s.have[v] = struct{}{}
	s.list = append(s.list, v)
	s.bytes += len(v.Text())
	if s.limit > 0 && len(s.list) > 2*s.limit+room || s.maxBytes > 0 && s.bytes > 2*s.maxBytes+room {
		if err := s.trim(ctx); err != nil {
			return true, err
		}
		clear(s.have)
		for i, v := range s.list {
			if i&(eval.CheckEvery-1) == 0 && ctx.Err() != nil {
				return true, ctx.Err()
			}
			s.have[v] = struct{}{}
		}
	}
	return true, nil
}

// knows reports whether add would reject the string. It does not copy it.
func (s *valueSet) knows(b []byte) bool {
	if s.over != nil && s.over.Type == String && string(b) >= s.over.Str {
		return true
	}
	_, ok := s.have[Value{Type: String, Str: string(b)}]
	return ok
}

// size estimates the memory of the values in bytes.
func (s *valueSet) size() int64 { return 3*sizeTagValue*int64(len(s.list)) + int64(s.bytes) }

// trim sorts the values, removes duplicates and applies the limits, unless ctx ends first.
func (s *valueSet) trim(ctx context.Context) error {
	if err := eval.Sort(ctx, s.list, Value.Compare); err != nil {
		return err
	}
	s.list = slices.Compact(s.list)
	n := 0
	for s.bytes = 0; n < len(s.list); n++ {
		size := len(s.list[n].Text())
		if s.over != nil && s.list[n].Compare(*s.over) >= 0 {
			break
		}
		if s.limit > 0 && n == s.limit || s.maxBytes > 0 && s.bytes+size > s.maxBytes {
			over := s.list[n]
			s.over = &over
			break
		}
		s.bytes += size
	}
	clear(s.list[n:])
	s.list = s.list[:n]
	return nil
}

// cutByBytes reports, after trim, whether values within the limit were left out because of maxBytes.
func (s *valueSet) cutByBytes() bool {
	return s.over != nil && (s.limit == 0 || len(s.list) < s.limit)
}

// The types in the order of their values. Keyword is a TraceQL word: a status or a kind.
const (
	String Type = iota
	Int
	Float
	Bool
	Duration
	Keyword
	numTypes // number of types
)

// AddGaps records what the result lacks.
func (r *ValuesResult) AddGaps(gaps ...gap.Gap) {
	r.Partial = append(r.Partial, gaps...)
}
