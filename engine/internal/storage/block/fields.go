package block

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// FieldSet collects the attribute keys of spans, incrementally for Columns that
// grow. The zero value is empty.
type FieldSet struct {
	fields map[columnar.Field]bool // true if the key has a column
	// split marks the span attributes that have values in the overflow list, of those whose key has a column.
	split    map[Attr]bool
	overflow overflowCounts
	sorted   []columnar.Field // the last result of sortedFields; it is current if it has as many as fields
	// The keys of spans, and those of all other scopes, each have the limits of a list.
	spanKeys, otherKeys keyCount
	lacksPlain          bool // a span key without an ID is missing
	// Entries that earlier calls of Update have processed.
	eventsSeen, linksSeen, resourcesSeen, scopesSeen int
}

type keyCount struct {
	fields, bytes int
	truncated     bool // some are missing in the list
}

// take counts a key, unless that exceeds a limit.
func (n *keyCount) take(key string) bool {
	if n.fields == columnar.MaxFields || n.bytes+len(key) > columnar.MaxFieldBytes {
		return false
	}
	n.fields, n.bytes = n.fields+1, n.bytes+len(key)
	return true
}

func (s *FieldSet) reset() {
	*s = FieldSet{fields: make(map[columnar.Field]bool, 128), split: map[Attr]bool{}}
}

// clone returns a copy, which is empty if s is nil.
func (s *FieldSet) clone() (c FieldSet) {
	if s != nil {
		c = *s
		c.fields, c.split = maps.Clone(s.fields), maps.Clone(s.split)
		c.overflow.first, c.overflow.entries = slices.Clone(s.overflow.first), slices.Clone(s.overflow.entries)
	}
	return c
}

// Update adds the fields that c gained since the previous call with the same
// Columns.
func (s *FieldSet) Update(c *Columns) {
	if s.fields == nil {
		s.reset()
	}
	for i := range c.Attrs {
		if c.Attrs[i].Len() > 0 { // columns are limited, so list all of them
			s.addColumnKey(c.Attrs[i].Attr)
		}
	}
	s.addOverflow(c)
	s.addRaw(&c.Fixed[ColEvents], &c.Fixed[ColLinks])
	t := c.tables()
	s.addTable(columnar.ScopeResource, t[resourceTable], s.resourcesSeen)
	s.addTable(columnar.ScopeInstrumentation, t[scopeTable], s.scopesSeen)
	s.resourcesSeen, s.scopesSeen = t[resourceTable].Len(), t[scopeTable].Len()
}

// OverflowIndex returns the index of the overflow list of the Columns.
func (s *FieldSet) OverflowIndex() *OverflowIndex {
	return &OverflowIndex{Fields: s.sortedFields(), Truncated: s.spanKeys.truncated, Split: maps.Clone(s.split),
		columnKeysListed: true, plainKeysListed: !s.lacksPlain, lacksOthers: s.otherKeys.truncated}
}

// Fields returns the fields sorted by scope, key and type.
func (s *FieldSet) Fields() []columnar.Field { return slices.Clone(s.sortedFields()) }

// sortedFields is Fields for callers that do not change the result.
func (s *FieldSet) sortedFields() []columnar.Field {
	if len(s.sorted) != len(s.fields) {
		s.sorted = slices.AppendSeq(make([]columnar.Field, 0, len(s.fields)), maps.Keys(s.fields))
		slices.SortFunc(s.sorted, compareFields)
	}
	return s.sorted
}

// compareFields orders fields by the names that they have in meta.json.
func compareFields(a, b columnar.Field) int {
	if a.Scope != b.Scope {
		return strings.Compare(a.Scope.String(), b.Scope.String())
	}
	if order := strings.Compare(a.Key, b.Key); order != 0 {
		return order
	}
	return strings.Compare(typeName(a.Type), typeName(b.Type))
}

func (s *FieldSet) add(scope columnar.Scope, key string, t columnar.Type) {
	f := columnar.Field{Scope: scope, Key: key, Type: t}
	if _, ok := s.fields[f]; ok || t == columnar.Nil {
		return
	}
	switch keys := s.countOf(scope); {
	case keys.truncated && columnar.KeyHasID(key):
	case keys.take(key):
		s.fields[f] = false
	case keys.truncated:
		s.lacksPlain = s.lacksPlain || scope == columnar.ScopeSpan
	default:
		s.truncate(keys)
		s.add(scope, key, t)
	}
}

func (s *FieldSet) countOf(scope columnar.Scope) *keyCount {
	if scope == columnar.ScopeSpan {
		return &s.spanKeys
	}
	return &s.otherKeys
}

// A truncated list keeps a few keys with an ID, so that users can see the cause.
const exampleKeys, exampleBytes = 500, 64 << 10

// truncate drops the keys with an ID from a list, except for the shortest and those with a column. Once some are
// missing, the others rule nothing out. They would only displace ordinary keys, and take megabytes in each block of
// each query.
func (s *FieldSet) truncate(keys *keyCount) {
	if keys.truncated {
		return
	}
	if keys == &s.otherKeys { // [columnar.Info.Truncated] stands for both
		s.truncate(&s.spanKeys)
	}
	var withID []columnar.Field
	for f, hasColumn := range s.fields {
		if !hasColumn && s.countOf(f.Scope) == keys && columnar.KeyHasID(f.Key) {
			withID = append(withID, f)
		}
	}
	slices.SortFunc(withID, func(a, b columnar.Field) int { return cmp.Or(len(a.Key)-len(b.Key), compareFields(a, b)) })
	size := 0
	for i, f := range withID {
		size += len(f.Key)
		if i >= exampleKeys || size > exampleBytes {
			delete(s.fields, f)
			keys.fields, keys.bytes = keys.fields-1, keys.bytes-len(f.Key)
		}
	}
	keys.truncated, s.sorted = true, nil
}

// addIndex adds the keys of a block.
func (s *FieldSet) addIndex(x *OverflowIndex) {
	for _, f := range x.Fields {
		s.add(f.Scope, f.Key, f.Type)
	}
	if x.Truncated {
		s.truncate(&s.spanKeys)
		s.lacksPlain = s.lacksPlain || !x.plainKeysListed
	}
	if x.otherFields() == nil {
		s.truncate(&s.otherKeys)
	}
}

// Describe sets the keys in the metadata of a segment.
func (x *OverflowIndex) Describe(info *columnar.Info) {
	info.Fields, info.OtherFields, info.Truncated = x.Fields, x.otherFields(), x.Truncated
	info.ListsTableKeys = info.ListsAllKeys()
}

// otherFields returns [columnar.Info.OtherFields]. In all releases, span keys do not count against their limit. In
// blocks of earlier releases, only the size of the list shows that it is incomplete.
func (x *OverflowIndex) otherFields() []columnar.Field {
	others := columnar.Info{Fields: []columnar.Field{}, Truncated: x.lacksOthers}
	for _, f := range x.Fields {
		if f.Scope != columnar.ScopeSpan {
			others.Fields = append(others.Fields, f)
		}
	}
	if !others.ListsAllKeys() {
		return nil
	}
	slices.SortFunc(others.Fields, columnar.CompareKeys)
	return others.Fields
}

// addColumnKey adds a span attribute whose key has a column, even beyond the limits. A query for such a key then
// need not read the overflow list, however many other keys that has.
func (s *FieldSet) addColumnKey(a Attr) {
	if a.Type != columnar.Nil {
		s.fields[columnar.Field{Scope: columnar.ScopeSpan, Key: a.Key, Type: a.Type}] = true
	}
}

// addBytes is add for a key in a reused buffer. It allocates only for new keys.
func (s *FieldSet) addBytes(scope columnar.Scope, key []byte, t columnar.Type) {
	if _, ok := s.fields[columnar.Field{Scope: scope, Key: string(key), Type: t}]; !ok && utf8.Valid(key) {
		s.add(scope, string(key), t)
	}
}

// listAdder adds lists of attributes of one scope to a set. Consecutive lists mostly have the same keys, so it looks up
// only those that differ from the last key at their position.
type listAdder struct {
	set   *FieldSet
	scope columnar.Scope
	last  [64]typedKey // all were added, or refused by a limit
}

type typedKey struct {
	key []byte
	t   columnar.Type
}

// add adds a list, whose keys must not change afterwards. Of several attributes with one key only the first counts.
func (l *listAdder) add(attrs []trace.Attr) {
	for i := range attrs {
		key, t, last := attrs[i].Key, TypeOf(&attrs[i].Value), &l.last[i%len(l.last)]
		if last.t == t && bytes.Equal(last.key, key) {
			continue
		}
		if _, known := l.set.fields[columnar.Field{Scope: l.scope, Key: string(key), Type: t}]; !known {
			if hasKey(attrs[:i], key) {
				continue
			}
			l.set.addBytes(l.scope, key, t)
		}
		*last = typedKey{key, t}
	}
}

func hasKey(attrs []trace.Attr, key []byte) bool {
	for i := range attrs {
		if bytes.Equal(attrs[i].Key, key) {
			return true
		}
	}
	return false
}

// addTable adds the attributes of resources or scopes, from one entry on. A condition tests all values of a key.
func (s *FieldSet) addTable(scope columnar.Scope, t *columnar.Table, from int) {
	if from == t.Len() {
		return
	}
	var a trace.Attr
	added := groupset.NewMemo[bool](t.List())
	for i := from; i < t.Len(); i++ {
		for _, part := range t.List().Parts(i) {
			done, _ := added.Of(part)
			if *done || !t.PartAttr(part, &a) {
				continue
			}
			typ := TypeOf(&a.Value)
			if _, known := s.fields[columnar.Field{Scope: scope, Key: string(a.Key), Type: typ}]; !known {
				s.addBytes(scope, a.Key, typ)
			}
			*done = true
		}
	}
}

// addRaw adds the attributes of events and links. Malformed messages are skipped.
func (s *FieldSet) addRaw(events, links *Column) {
	if d := events.Dict; d != nil {
		lists := listAdder{set: s, scope: columnar.ScopeEvent}
		for ; s.eventsSeen < d.Len(); s.eventsSeen++ {
			for e, err := range trace.EachEvent(d.Entry(s.eventsSeen)) {
				if err != nil {
					break
				}
				lists.add(e.Attrs)
			}
		}
	}
	if d := links.Dict; d != nil {
		lists := listAdder{set: s, scope: columnar.ScopeLink}
		for ; s.linksSeen < d.Len(); s.linksSeen++ {
			for l, err := range trace.EachLink(d.Entry(s.linksSeen)) {
				if err != nil {
					break
				}
				lists.add(l.Attrs)
			}
		}
	}
}

// addOverflow adds the attributes of the overflow list.
func (s *FieldSet) addOverflow(c *Columns) {
	keys := &c.Fixed[ColOverflowKey]
	for _, e := range s.overflow.update(keys, &c.Fixed[ColOverflowValue]) {
		if s.lacksPlain && s.spanKeys.fields == columnar.MaxFields {
			break
		}
		key := keys.Dict.Entry(int(e.key - 1))
		if !s.spanKeys.truncated || !columnar.KeyHasID(key) { // spares a copy
			s.addBytes(columnar.ScopeSpan, key, e.t)
		}
	}
	// All entries, because a key may get its column long after its first values.
	for a := range s.overflow.matching(c, func(attrUse) bool { return false }) {
		s.addColumnKey(a)
		s.split[a] = true
	}
}

// list returns the fields for meta.json, sorted by scope, key and type. columns
// holds the attributes that have a column.
func (s *FieldSet) list(columns map[Attr]int) []Field {
	out := make([]Field, 0, len(s.fields))
	for _, f := range s.sortedFields() {
		a := Attr{f.Key, f.Type}
		_, own := columns[a]
		split := own && s.split[a] && f.Scope == columnar.ScopeSpan
		out = append(out, Field{f.Scope.String(), f.Key, typeName(f.Type), split})
	}
	return out
}

// TypeOf returns the query type of an attribute value. A non-empty array whose
// elements share one basic type has an array type. Bytes, maps and other arrays are
// Other. The empty value is Nil, as if the attribute were absent.
func TypeOf(v *trace.Value) columnar.Type {
	switch v.Kind {
	case trace.KindEmpty:
		return columnar.Nil
	case trace.KindString:
		return columnar.String
	case trace.KindBool:
		return columnar.Bool
	case trace.KindInt:
		return columnar.Int
	case trace.KindDouble:
		return columnar.Float
	case trace.KindArray:
		return arrayType(v)
	}
	return columnar.Other
}

func arrayType(v *trace.Value) columnar.Type {
	t := columnar.Nil
	for e, err := range v.Elements() {
		if err != nil || e.Kind == trace.KindArray {
			return columnar.Other
		}
		et := TypeOf(&e)
		if et == columnar.Nil || et == columnar.Other || t != columnar.Nil && t != et {
			return columnar.Other
		}
		t = et
	}
	if t == columnar.Nil {
		return columnar.Other
	}
	return t | columnar.Array
}
