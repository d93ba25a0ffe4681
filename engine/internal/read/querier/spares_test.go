package querier

import (
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/support/census"
)

func TestASearchSparesOtherZones(t *testing.T) {
	for name, c := range map[string]struct {
		disks []census.Disk
		want  []string // one of these
	}{
		"all is well":                {want: []string{"b", "c"}},
		"a disk of its zone is away": {disks: []census.Disk{diskOf(0xd, "a", 2)}, want: []string{""}},
		"single copies":              {disks: []census.Disk{diskOf(0xb, "", 1), diskOf(0xc, "", 1)}, want: []string{""}},
	} {
		req := searchRequest()
		plan, got := threeIngesters(true, c.disks...).Plan(&req, nil), ""
		for _, i := range plan.spares() {
			got += plan.Replicas[i].ID
		}
		if !slices.Contains(c.want, got) {
			t.Errorf("%s: got the spares %q, want one of %q", name, got, c.want)
		}
	}
}
