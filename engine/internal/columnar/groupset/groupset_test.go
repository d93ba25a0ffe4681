package groupset

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

func describe(g trace.Group) string { return fmt.Sprintf("%q %q %q", g.Raw, g.SchemaURL, g.Unknown) }

func textField(b []byte, text string) []byte {
	return protowire.AppendString(protowire.AppendTag(b, 1, protowire.BytesType), text)
}

// randomGroup has few distinct fields, so that groups and parts recur. Some end within a field, or in no field at all.
func randomGroup(r *rand.Rand) trace.Group {
	text := func(distinct int) []byte {
		return bytes.Repeat(fmt.Append(nil, r.IntN(distinct)), []int{0, 0, 1, 1, 1, 200}[r.IntN(6)])
	}
	g := trace.Group{SchemaURL: text(1), Unknown: text(1)}
	for range r.IntN(4) {
		g.Raw = textField(g.Raw, string(text(1+r.IntN(5))))
	}
	switch r.IntN(8) {
	case 0:
		g.Raw = g.Raw[:r.IntN(len(g.Raw)+1)]
	case 1:
		g.Raw = append(g.Raw, 0, 0)
	}
	return g
}

func checkList(t *testing.T, l List, want []string) {
	t.Helper()
	if l.Len() != len(want) {
		t.Fatalf("got %d groups, want %d", l.Len(), len(want))
	}
	total := 0
	for i, g := range l.Groups() {
		size := len(g.Raw) + len(g.SchemaURL) + len(g.Unknown)
		if got := describe(g); got != want[i] || l.Size(i) != size {
			t.Fatalf("group %d: got %s of %d bytes, want %s of %d", i, got, l.Size(i), want[i], size)
		}
		total += size
	}
	if l.Bytes() != total {
		t.Errorf("got %d bytes, want %d", l.Bytes(), total)
	}
}

// A set numbers groups as a map does, and its lists outlive the buffers of the caller and all its changes.
func TestSetAgreesWithAMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var s Set
	var lists []List
	var wanted [][]string
	for round := range 4 {
		numbers, order := map[string]uint32{}, []string(nil)
		for i := range 5000 {
			g := randomGroup(r)
			want, found := numbers[describe(g)]
			if !found {
				want = uint32(len(order))
				numbers[describe(g)], order = want, append(order, describe(g))
			}
			if got, isNew := s.Add(&g); got != want || isNew == found {
				t.Fatalf("%s: got the number %d, new: %t; want %d, %t", describe(g), got, isNew, want, !found)
			}
			clear(g.Raw)
			clear(g.SchemaURL)
			clear(g.Unknown)
			if round%2 == 0 && i%1000 == 0 {
				lists, wanted = append(lists, s.List()), append(wanted, order)
			}
		}
		if round%2 == 0 {
			s.Reset()
		} else {
			lists, wanted = append(lists, s.Take()), append(wanted, order)
		}
	}
	var all []string
	for i, l := range lists {
		checkList(t, l, wanted[i])
		all = append(all, wanted[i]...)
	}
	checkList(t, Concat(lists...), all)
}

func TestSharedAttributesAreStoredOnce(t *testing.T) {
	const lists, groups, most = 10, 100, 50
	shared := textField(nil, string(bytes.Repeat([]byte("a command line "), 300)))
	var all []List
	for i := range lists {
		var s Set
		for j := range groups {
			s.Append(&trace.Group{Raw: append(textField(nil, fmt.Sprint("instance ", i, j)), shared...)})
		}
		all = append(all, s.Take())
	}
	l := Concat(all...)
	if got, want := l.Memory(), len(shared)+lists*groups*most; got > want {
		t.Errorf("got %d bytes of memory for %d bytes of groups, want at most %d", got, l.Bytes(), want)
	}
}

func TestMemoNeverConfusesParts(t *testing.T) {
	var s Set
	for i := range 3 * maxMemoSlots {
		s.Append(&trace.Group{Raw: textField(nil, fmt.Sprint(i))})
	}
	r, memo, hits := rand.New(rand.NewPCG(1, 2)), NewMemo[uint32](new(s.List())), 0
	for range 10 * maxMemoSlots {
		part, want := r.Uint32N(3*maxMemoSlots), uint32(0)
		value, known := memo.Of(part)
		if known {
			want, hits = part+1, hits+1
		}
		if *value != want {
			t.Fatalf("part %d, known: %t: got %d, want %d", part, known, *value, want)
		}
		*value = part + 1
	}
	if hits < maxMemoSlots {
		t.Errorf("got %d known parts, want at least %d", hits, maxMemoSlots)
	}
}

func TestNumberingAgreesWithASet(t *testing.T) {
	groups := []trace.Group{ // each pair would be equal without the lengths
		{Raw: []byte{0, 0}}, {Unknown: []byte{0, 0}}, {SchemaURL: []byte("a")}, {Unknown: []byte("a")},
	}
	r := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		groups = append(groups, randomGroup(r), groups[r.IntN(len(groups))])
	}
	var numbering Numbering
	var set Set
	for _, g := range groups {
		got, gotNew := numbering.Of(&g)
		if want, wantNew := set.Add(&g); got != want || gotNew != wantNew {
			t.Fatalf("%s: got %d, new: %t; want %d, %t", describe(g), got, gotNew, want, wantNew)
		}
	}
}

// Among many IDs, a list stays exact and still shares its frequent parts, and its long ones however rare they are.
func TestAppendAmongManyIDs(t *testing.T) {
	const groups = 8 * recentParts
	r := rand.New(rand.NewPCG(1, 2))
	var s Set
	for range 2 { // the second list reuses the set
		var want []string
		for i := range groups {
			g := trace.Group{Raw: textField(textField(nil, fmt.Sprint("id", i)), fmt.Sprint("service", r.IntN(20)))}
			if i%(groups/3) == 0 { // in front, where the set does not expect it
				g.Raw = append(textField(nil, string(bytes.Repeat([]byte("long"), longPart))), g.Raw...)
			}
			s.Append(&g)
			want = append(want, describe(g))
		}
		l := s.Take()
		checkList(t, l, want)
		if got, most := l.parts.Len(), groups+groups/5; got > most {
			t.Errorf("got %d parts, want at most %d", got, most)
		}
		if got := bytes.Count(l.parts.Arena, []byte("long")) / longPart; got != 1 {
			t.Errorf("got the long part %d times, want once", got)
		}
	}
}
