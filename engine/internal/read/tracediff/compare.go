package tracediff

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Diff holds two traces whose spans are paired.
type Diff struct{ base, compare *tree }

// maxPathSteps bounds the sum of the depths of all spans, because a patch spells out their paths.
const maxPathSteps = 1 << 22

// ErrTooDeep refuses traces whose patch would be far larger than they are.
var ErrTooDeep = errors.New("the traces are nested too deeply to be compared")

// Compare pairs the spans of two traces that have the same service, name and kind. It takes them in the order of their
// trees, and prefers a span whose parent is alike too.
func Compare(base, compare []byte) (*Diff, error) {
	a, errA := parseTree(base)
	b, errB := parseTree(compare)
	if err := errors.Join(errA, errB); err != nil {
		return nil, err
	}
	steps := 0
	for _, n := range slices.Concat(a.spans, b.spans) {
		if steps += n.depth; steps > maxPathSteps {
			return nil, ErrTooDeep
		}
	}
	byEdge := map[edge][]*node{}
	byOperation := map[operation][]*node{}
	for _, n := range a.spans {
		byOperation[n.operation] = append(byOperation[n.operation], n)
		if n.parent != nil {
			byEdge[n.edge()] = append(byEdge[n.edge()], n)
		}
	}
	for _, n := range b.spans {
		if n.twin = firstUnpaired(byEdge, n.edge()); n.twin == nil {
			n.twin = firstUnpaired(byOperation, n.operation)
		}
		if n.twin != nil {
			n.twin.twin = n
		}
	}
	return &Diff{a, b}, nil
}

func firstUnpaired[K comparable](queues map[K][]*node, key K) *node {
	queue := queues[key]
	at := slices.IndexFunc(queue, func(n *node) bool { return n.twin == nil })
	if at < 0 {
		delete(queues, key)
		return nil
	}
	queues[key] = queue[at+1:]
	return queue[at]
}

// Differences within these bounds are noise.
const (
	durationShare = 0.2
	durationSlack = float64(time.Millisecond)
	amountShare   = 0.05
)

// amountKey matches the keys of attributes that hold a size or a number of tokens.
var amountKey = regexp.MustCompile(`([._]size|content_length(_uncompressed)?|_tokens|\.time_to_first_chunk)$`)

func near(a, b, share, slack float64) bool {
	return math.Abs(a-b) <= slack+share*max(math.Abs(a), math.Abs(b))
}

// changes lists how a span differs from its twin in the base trace.
func changes(after *node) (list []Change) {
	before := after.twin
	if before.timed() != after.timed() || !near(float64(before.duration()), float64(after.duration()), durationShare, durationSlack) {
		list = append(list, Change{"modify", Target{Type: "field", Name: "duration_nanos"}, before.shownDuration(), after.shownDuration()})
	}
	if before.status != after.status {
		list = append(list, Change{"modify", Target{Type: "field", Name: "status"}, before.status, after.status})
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(before.attrs)), maps.Keys(after.attrs))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		old, had := before.attrs[key]
		value, has := after.attrs[key]
		c := Change{"modify", Target{Type: "attribute", Scope: "span", Key: key}, old, value}
		switch {
		case !had:
			c.Op = "add"
		case !has:
			c.Op = "remove"
		case sameValue(key, old, value):
			continue
		}
		list = append(list, c)
	}
	return list
}

func (n *node) shownDuration() any {
	if !n.timed() {
		return nil
	}
	return n.duration()
}

// sameValue compares values as the patch would show them, so that 1 equals 1.0.
func sameValue(key string, a, b any) bool {
	textA, _ := json.Marshal(a) // plain values can be encoded
	textB, _ := json.Marshal(b)
	if string(textA) == string(textB) {
		return true
	}
	x, errA := json.Number(textA).Float64()
	y, errB := json.Number(textB).Float64()
	areNumbers := errA == nil && errB == nil
	return areNumbers && amountKey.MatchString(key) && near(x, y, amountShare, 0)
}

// requestID matches a long number or a hexadecimal ID in a name.
var requestID = regexp.MustCompile(`\b(\d{6,}|[[:xdigit:]][[:xdigit:]-]{7,})\b`)

// warnings names what makes the comparison less reliable.
func (d *Diff) warnings() []Warning {
	list := []Warning{}
	all := slices.Concat(d.base.spans, d.compare.spans)
	if at := slices.IndexFunc(all, func(n *node) bool { return requestID.MatchString(n.Name) }); at >= 0 {
		list = append(list, Warning{"high_cardinality_span_name",
			fmt.Sprintf("the span name %q seems to contain an ID, so equal operations may appear as added and removed", all[at].Name)})
	}
	for i, t := range []*tree{d.base, d.compare} {
		var untimed []string
		for _, n := range t.spans {
			if !n.timed() {
				untimed = append(untimed, fmt.Sprintf("%q", n.Name))
			}
		}
		if len(untimed) > 0 {
			list = append(list, Warning{"invalid_duration", fmt.Sprintf("%d spans of the %s trace have no valid times, such as %s",
				len(untimed), []string{"base", "compare"}[i], strings.Join(untimed[:min(3, len(untimed))], ", "))})
		}
	}
	return list
}
