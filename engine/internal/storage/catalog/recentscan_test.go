package catalog

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
)

// TestScanRecent checks that listing the recent blocks gives what listing all gives, when only recent ones have changed.
func TestScanRecent(t *testing.T) {
	b := new(catalogtest.Bucket)
	now := time.Now()
	add := func(tenantID string, number int) *block.Meta {
		return catalogtest.UploadBlock(t, b, tenantID, now, now, []catalogtest.Span{{Trace: number, Number: number}})
	}
	recent, all := NewScanner(b), NewScanner(b)
	deleted := add("t", 1)
	add("t", 2)
	add("u", 3)
	if _, err := recent.Scan(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	add("t", 4)
	if err := block.Delete(t.Context(), b, "t", deleted.ID); err != nil {
		t.Fatal(err)
	}
	damaged := add("u", 5)
	if err := b.Delete(t.Context(), block.Path("u", damaged.ID)+block.DataName); err != nil {
		t.Fatal(err)
	}
	prefixes := 0
	got, err := recent.ScanRecent(t.Context(), now)
	if err != nil {
		t.Fatal(err)
	}
	want, err := all.Scan(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for tenantID, w := range want {
		g := got[tenantID]
		if g == nil || len(g.Damaged) != len(w.Damaged) || !reflect.DeepEqual(g.Blocks, w.Blocks) {
			t.Errorf("tenant %s: %+v, want %+v", tenantID, g, w)
		}
	}
	err = b.List(t.Context(), "t/"+recentPrefix(now), func(bucket.Object) error { prefixes++; return nil })
	if err != nil || prefixes != 6 && now.Add(-time.Minute).UnixMilli()>>20 == now.UnixMilli()>>20 {
		t.Errorf("%d objects of the two blocks have the prefix of their time, %v", prefixes, err)
	}
	if old, err := recent.ScanRecent(t.Context(), now.Add(2*recentRange)); err != nil || !reflect.DeepEqual(old["t"].Blocks, want["t"].Blocks) {
		t.Errorf("older blocks are gone: %v, %v", old["t"], err)
	}
}

// TestForgetReplaced checks that a block forgets the deleted blocks that it replaced long ago, and that the visible blocks stay
// the same.
func TestForgetReplaced(t *testing.T) {
	now := time.Now()
	id := func(age time.Duration, n byte) block.ID {
		u := uuid.UUID{15: n}
		ms := now.Add(-age).UnixMilli()
		for i := range 6 {
			u[i] = byte(ms >> (40 - 8*i))
		}
		u[6], u[8] = 0x70, 0x80
		return u.String()
	}
	gone, shared, there, young := id(48*time.Hour, 1), id(48*time.Hour, 2), id(48*time.Hour, 3), id(time.Hour, 4)
	blocks := map[block.ID]*record{}
	for _, m := range []*block.Meta{{ID: there}, {ID: id(40*time.Hour, 5), Replaces: []block.ID{gone, shared, there, young}}, {ID: id(40*time.Hour, 6), Replaces: []block.ID{shared}}} {
		blocks[m.ID] = &record{meta: m}
	}
	all := func() (out []*block.Meta) {
		for _, r := range blocks {
			out = append(out, r.meta)
		}
		return out
	}
	names := func(list []*block.Meta) (out []block.ID) {
		for _, m := range list {
			out = append(out, m.ID)
		}
		return out
	}
	before, merged := names(Visible(all())), blocks[id(40*time.Hour, 5)].meta
	forgetReplaced(blocks, now)
	if got := blocks[merged.ID].meta.Replaces; !slices.Equal(got, []block.ID{shared, there, young}) || len(merged.Replaces) != 4 {
		t.Errorf("it replaces %v, before %v", got, merged.Replaces)
	}
	if after := names(Visible(all())); !slices.Equal(after, before) {
		t.Errorf("visible are %v, before %v", after, before)
	}
}
