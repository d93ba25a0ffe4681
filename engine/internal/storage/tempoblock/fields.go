package tempoblock

import (
	"context"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/columnar/readplan"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// listedScopes are the scopes whose attributes are in no table.
var listedScopes = []struct {
	scope columnar.Scope
	node  string
}{{columnar.ScopeSpan, nodeSpan}, {columnar.ScopeEvent, nodeEvent}, {columnar.ScopeLink, nodeLink}}

// ListFields sets [columnar.Info.Fields] of all segments, which Tempo's footer does not have. Their type is always
// columnar.Other, because only the values would tell. Repeated calls are cheap.
func (b *Block) ListFields(ctx context.Context) error {
	var steps []readplan.Step
	for _, s := range b.segments {
		if s.Info().Fields == nil {
			steps = append(steps, readplan.Step{Segment: s})
		}
	}
	needs := readplan.Needs{Keys: true}
	ctx, end := readplan.Begin(columnar.WithDamage(ctx, nil), readplan.All, needs, func() []readplan.Step { return steps })
	defer end()
	for _, step := range steps {
		if s, ok := step.Segment.(*segment); ok {
			if err := s.listFields(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *segment) listFields(ctx context.Context) (err error) {
	defer s.report(ctx, &err)
	defer s.request(ctx, s.fieldRanges())()
	fields := []columnar.Field{}
	add := func(scope columnar.Scope, keys keySet) {
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			if utf8.ValidString(key) {
				fields = append(fields, columnar.Field{Scope: scope, Key: key, Type: columnar.Other})
			}
		}
	}
	for _, x := range listedScopes {
		keys, err := s.keysWithValues(ctx, x.node)
		if err != nil {
			return err
		}
		for _, l := range s.under(x.node) {
			if l.named && depthOf(l.path) == depthOf(x.node) {
				keys[l.key] = true
			}
		}
		add(x.scope, keys)
	}
	for _, kind := range []*tableKind{&resourceTable, &scopeTable} {
		t, err := s.table(ctx, kind)
		if err != nil {
			return err
		}
		keys := keySet{}
		for i := range t.Len() {
			keys.add(t.Attrs(i))
		}
		add(kind.scope, keys)
	}
	s.updateInfo(func(info *columnar.Info) { info.Fields = fields })
	return nil
}

// fieldRanges returns what listFields reads.
func (s *segment) fieldRanges() []leafRange {
	out := s.missing(nil, partResources, partScopes)
	for _, x := range listedScopes {
		key := s.leaf(x.node + "Attrs.Key")
		switch {
		case s.encodesValues(x.node):
			out = s.missing(out, messagesOf[x.node])
		case key == nil:
		case s.chunk(key).AllCoded() && len(s.emptinessLeaves(x.node)) == 0:
			out = s.appendDictionary(out, key)
		default:
			out = s.appendLeaves(out, append(s.emptinessLeaves(x.node), key)...)
		}
	}
	return out
}

type keySet map[string]bool

// add adds the keys that have a value.
func (k keySet) add(attrs []trace.Attr) {
	for i := range attrs {
		if attrs[i].Value.Kind != trace.KindEmpty && !k[string(attrs[i].Key)] {
			k[string(attrs[i].Key)] = true
		}
	}
}

func keysName(node string) string { return "keys " + node }

// keys returns the keys of the attribute lists of a node. They are read-only.
func (s *segment) keys(ctx context.Context, node string) (keySet, error) {
	return decoded(s, keysName(node), func() (_ keySet, size int, err error) {
		keys, l := keySet{}, s.leaf(node+"Attrs.Key")
		add := func(p *parquet.NestedPage) error {
			for i := range p.Count {
				if key := p.Text(i); !keys[string(key)] {
					keys[string(key)], size = true, size+len(key)+48
				}
			}
			return nil
		}
		switch {
		case l == nil:
		case s.chunk(l).AllCoded():
			var d *parquet.NestedPage
			if d, err = s.dictionary(ctx, l); err == nil {
				err = add(d)
			}
		default:
			err = s.eachPage(ctx, l, add)
		}
		return keys, size, err
	})
}

var messagesOf = map[string]string{nodeEvent: columnar.KeyEvents, nodeLink: columnar.KeyLinks}

func (s *segment) isVParquet3() bool { return s.b.byPath[eventTimeV3] != nil }

// encodesValues reports whether the attribute values of a node are protobuf.
func (s *segment) encodesValues(node string) bool { return node != nodeSpan && s.isVParquet3() }

// emptinessLeaves returns the leaves that tell which attributes of a node have the empty value, none if no attribute can.
// That value is JSON, except in vParquet3, where it is missing in all leaves.
func (s *segment) emptinessLeaves(node string) []*leaf {
	leaves := s.jsonLeaves(node)
	if !s.isVParquet3() {
		return leaves
	}
	for _, kind := range kinds[:len(valueLeaves)] {
		if l := s.leaf(node + valueLeaves[kind]); l != nil {
			leaves = append(leaves, l)
		}
	}
	missing := s.values(s.leaf(node + "Attrs.Key"))
	for _, l := range leaves {
		missing -= s.values(l)
	}
	if missing == 0 {
		return nil
	}
	return append(leaves, s.b.spanKey) // not empty even if no attribute has a value
}

// keysWithValues returns the keys of the attribute lists of a node, without those that have only empty values.
func (s *segment) keysWithValues(ctx context.Context, node string) (keySet, error) {
	if s.encodesValues(node) {
		return s.keysOfMessages(ctx, messagesOf[node])
	}
	key, leaves := s.leaf(node+"Attrs.Key"), s.emptinessLeaves(node)
	if len(leaves) == 0 {
		keys, err := s.keys(ctx, node)
		return maps.Clone(keys), err
	}
	n, json := s.values(key), s.jsonLeaves(node)
	hasValue := columnar.NewBitmap(n)
	if !s.isVParquet3() {
		hasValue.Fill(n)
	}
	for _, l := range slices.DeleteFunc(leaves, func(l *leaf) bool { return l == key }) {
		isJSON := slices.Contains(json, l)
		err := s.eachValue(ctx, l, depthOf(key.path), n, func(p *parquet.NestedPage, owners []uint32) error {
			for i, entry := range owners {
				switch {
				case isJSON && len(p.Text(i)) == 0:
				case isJSON && isEmptyJSON(p.Text(i)):
					hasValue.Unset(entry)
				default:
					hasValue.Set(entry)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	keys, entry := keySet{}, uint32(0)
	return keys, s.eachPage(ctx, key, func(p *parquet.NestedPage) error {
		for i := range p.Count {
			if text := p.Text(i); hasValue.Has(entry) && !keys[string(text)] {
				keys[string(text)] = true
			}
			entry++
		}
		return nil
	})
}

func isEmptyJSON(raw []byte) bool { return string(raw) == "{}" || string(raw) == "null" }

func (s *segment) keysOfMessages(ctx context.Context, key string) (keySet, error) {
	v, err := s.vector(ctx, key, readMessages)
	if err != nil {
		return nil, err
	}
	keys := keySet{}
	for row := range v.Present.All {
		for e, err := range trace.EachEvent(v.Text(row)) {
			if err == nil && key == columnar.KeyEvents {
				keys.add(e.Attrs)
			}
		}
		for l, err := range trace.EachLink(v.Text(row)) {
			if err == nil && key == columnar.KeyLinks {
				keys.add(l.Attrs)
			}
		}
	}
	return keys, nil
}
