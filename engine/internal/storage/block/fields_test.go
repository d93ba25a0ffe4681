package block

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A condition tests all values of a repeated key, so all their types are listed.
func TestFieldsOfResourcesWithARepeatedKey(t *testing.T) {
	number := trace.Attr{Key: []byte("k"), Value: trace.IntValue(1)}
	text := trace.Attr{Key: []byte("k"), Value: trace.StringValue([]byte("a"))}
	resource := trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: []trace.Attr{number, text}})}
	var set FieldSet
	set.Update(&Columns{Resources: []trace.Group{resource}})
	var got []columnar.Type
	for _, f := range set.Fields() {
		got = append(got, f.Type)
	}
	if want := []columnar.Type{columnar.Int, columnar.String}; !slices.Equal(got, want) {
		t.Errorf("got the types %v, want %v", got, want)
	}
}

func TestKeysOfResourcesWithIDsDisplaceNoOthers(t *testing.T) {
	var c Columns
	for i := range columnar.MaxFields + 3000 {
		attrs := []trace.Attr{{Key: fmt.Appendf(nil, "pod.%06d", i), Value: trace.IntValue(1)}}
		if i == columnar.MaxFields+2999 {
			attrs[0].Key = []byte("region")
		}
		c.Resources = append(c.Resources, trace.Group{Raw: trace.AppendResource(nil, &trace.Resource{Attrs: attrs})})
	}
	var set FieldSet
	set.Update(&c)
	if got := set.Fields(); len(got) != exampleKeys+1 || got[len(got)-1].Key != "region" {
		t.Errorf("got %d keys up to %v, want %d up to region", len(got), got[len(got)-1], exampleKeys+1)
	}
	var info columnar.Info
	set.OverflowIndex().Describe(&info)
	if dropped := fmt.Sprintf("pod.%06d", exampleKeys); info.LacksKey(columnar.ScopeResource, dropped) {
		t.Errorf("got %s as absent, want it to be searched", dropped)
	}
}

// Earlier releases filled the list up to its limit, and did not say that it lacks keys of other scopes than spans.
func TestMergeKnowsAFullListOfAnEarlierReleaseAsIncomplete(t *testing.T) {
	var stored Meta
	for i := range columnar.MaxFields {
		stored.Fields = append(stored.Fields, Field{Scope: "event", Key: fmt.Sprintf("pod.%06d", i), Type: "int"})
	}
	var merged FieldSet
	merged.reset()
	merged.addIndex(stored.overflowIndex())
	var info columnar.Info
	merged.OverflowIndex().Describe(&info)
	if lacks := info.LacksKey(columnar.ScopeEvent, "region"); lacks || len(info.Fields) != exampleKeys {
		t.Errorf("got %d keys, and an unlisted one as absent: %t; want %d and false", len(info.Fields), lacks, exampleKeys)
	}
}
