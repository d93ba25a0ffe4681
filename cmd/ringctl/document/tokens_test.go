package document_test

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
)

// TestRingMapLinesUp: the key spaces of zones are below each other, however long their names are.
func TestRingMapLinesUp(t *testing.T) {
	r := &model.Ring{
		Zones: []model.Zone{{Name: "a"}, {Name: "europe-west1-b"}},
		Instances: []model.Instance{
			{ID: "m-0", Zone: "a", Tokens: 1, TokenValues: []uint32{1 << 31}},
			{ID: "m-1", Zone: "europe-west1-b", Tokens: 1, TokenValues: []uint32{7}},
		},
	}
	const want = `a              |00000000|
                0 m-0
europe-west1-b |00000000|
                0 m-1
`
	if got := document.DrawRing(r, 8); strings.TrimPrefix(got, "\n") != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestCSVHasTheSharesOfTheTable uses a ring in which the share of the tokens differs from the share of the copies.
func TestCSVHasTheSharesOfTheTable(t *testing.T) {
	r := model.Ring{Name: "ingester", Instances: []model.Instance{
		{ID: "m-0", Tokens: 1, Ownership: 25, EffectiveOwnership: 75}}}
	r.Spread.MaxOverMean, r.EffectiveSpread.MaxOverMean = 1.5, 1.25
	s := &model.Snapshot{Rings: []model.Ring{r}}
	members, err := document.Members(s, []document.Member{{Instance: r.Instances[0]}}, false, "id")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		d           *render.Document
		want, wrong string
	}{
		{members, "75.0%", "25.0%"},
		{document.Tokens(s, &r, false), "75.0%", "25.0%"},
		{document.Status(s, false), "1.25x", "1.50x"},
	} {
		for _, name := range []string{"table", "csv"} {
			var out strings.Builder
			format, _ := render.ParseFormat(name) // both exist
			err := format.Write(&out, c.d, render.Layout{}, false)
			if got := out.String(); err != nil || !strings.Contains(got, c.want) || strings.Contains(got, c.wrong) {
				t.Errorf("%s as %s: got %q, %v; want %s and not %s", c.d.Kind, name, got, err, c.want, c.wrong)
			}
		}
	}
}
