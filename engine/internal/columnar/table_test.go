package columnar_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

var tableKeys = []string{"", "a", "b", "ab", strings.Repeat("k", 200)}

func appendField(b []byte, number protowire.Number, content []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), content)
}

// randomMessage is a resource or a scope in any valid encoding: keys repeat, and may follow their value or be replaced.
func randomMessage(r *rand.Rand, attrs protowire.Number) (b []byte) {
	key := func() []byte { return []byte(tableKeys[r.IntN(len(tableKeys))]) }
	for range r.IntN(6) {
		value := trace.AppendValue(nil, &[]trace.Value{{}, trace.IntValue(r.Int64N(3)), trace.StringValue(key())}[r.IntN(3)])
		switch r.IntN(8) {
		case 0:
			b = appendField(b, attrs, appendField(appendField(nil, 2, value), 1, key()))
		case 1:
			b = appendField(b, attrs, appendField(appendField(appendField(nil, 1, key()), 2, value), 1, key()))
		case 2:
			b = appendField(b, 9, key())
		case 3:
			if attrs != 1 {
				b = appendField(b, protowire.Number(1+r.IntN(2)), key())
			}
		default:
			b = appendField(b, attrs, appendField(appendField(nil, 1, key()), 2, value))
		}
	}
	return b
}

// A table shows what decoding each whole message gives.
func TestTableAgreesWithDecoding(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n, scope := range []columnar.Scope{columnar.ScopeResource, columnar.ScopeInstrumentation} {
		field := []protowire.Number{1, 3}[n]
		groups := make([]trace.Group, 2000)
		for i := range groups {
			groups[i].Raw = randomMessage(r, field)
		}
		first, err := columnar.NewTable(scope, groups[:700])
		if err != nil {
			t.Fatal(err)
		}
		second, err := columnar.NewTable(scope, groups[700:])
		if err != nil {
			t.Fatal(err)
		}
		table := columnar.TableOf(scope, groupset.Concat(*first.List(), *second.List()))
		for i, g := range groups {
			checkEntry(t, table, i, decode(t, scope, g.Raw))
			if got := table.Entry(i).Raw; !slices.Equal(got, g.Raw) {
				t.Fatalf("entry %d: got %q, want %q", i, got, g.Raw)
			}
		}
	}
}

func decode(t *testing.T, scope columnar.Scope, raw []byte) (s trace.Scope) {
	t.Helper()
	var err error
	if scope == columnar.ScopeResource {
		var r trace.Resource
		err = trace.DecodeResource(raw, &r)
		s.Attrs = r.Attrs
	} else {
		err = trace.DecodeScope(raw, &s)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func checkEntry(t *testing.T, table *columnar.Table, i int, s trace.Scope) {
	t.Helper()
	name, version := table.ScopeName(i)
	got, want := []any{name, version, table.Attrs(i)}, []any{s.Name, s.Version, s.Attrs}
	for _, key := range tableKeys {
		var value trace.Value
		at := -1
		for k, a := range s.Attrs {
			if string(a.Key) == key && (at < 0 || key != columnar.ServiceAttr) {
				at = k
				value = a.Value
			}
		}
		got, want = append(got, table.Value(i, key), table.Find(i, key) != nil), append(want, value, at >= 0)
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("entry %d, %q:\ngot  %v\nwant %v", i, table.Entry(i).Raw, got, want)
	}
}
