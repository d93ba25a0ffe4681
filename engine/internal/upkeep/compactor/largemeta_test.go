package compactor_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// uploadWithLargeMeta uploads a block whose meta.json has at least some bytes, with keys that are escaped as earlier
// releases did.
func uploadWithLargeMeta(t *testing.T, b *catalogtest.Bucket, span catalogtest.Span, size int) *block.Meta {
	const length, escaped = 2000, len(`\u003c`)
	m := *catalogtest.UploadBlock(t, b, "t", time.Now(), time.Now(), []catalogtest.Span{span})
	for i := range size/length/escaped + 1 {
		m.Fields = append(m.Fields, block.Field{Scope: "span", Key: fmt.Sprint(strings.Repeat("<", length), i), Type: "int"})
	}
	raw, err := json.Marshal(m)
	if err == nil {
		err = b.Put(t.Context(), block.Path("t", m.ID)+block.MetaName, bytes.NewReader(raw), int64(len(raw)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return &m
}

func TestMergeRepairsAMetaThatItsReleaseCouldNotRead(t *testing.T) {
	testsize.NotShort(t)
	b, dir := new(catalogtest.Bucket), t.TempDir()
	uploadWithLargeMeta(t, b, catalogtest.Span{Trace: 1, Number: 1}, block.MaxMeta)
	uploadWithLargeMeta(t, b, catalogtest.Span{Trace: 2, Number: 2}, 0)
	found, err := catalog.NewScanner(b).Scan(t.Context(), "t")
	if err != nil || len(found["t"].Blocks) != 2 {
		t.Fatalf("got %+v and %v, want two blocks", found["t"], err)
	}
	out, err := compactor.Merge(t.Context(), b, "t", compactor.Job{Inputs: found["t"].Metas()}, dir)
	if err == nil {
		err = compactor.Publish(t.Context(), b, filepath.Join(dir, "t", out.ID), out, time.Now())
	}
	if err == nil {
		_, err = bucket.ReadAll(t.Context(), b, block.Path("t", out.ID)+block.MetaName, block.MaxMeta)
	}
	if err != nil || out.Spans != 2 {
		t.Errorf("got %v, want a block of both spans that every release reads", err)
	}
}

func TestAMetaBeyondAllLimitsHoldsUpNoOtherBlock(t *testing.T) {
	testsize.OnlyLong(t)
	b := new(catalogtest.Bucket)
	uploadWithLargeMeta(t, b, catalogtest.Span{Trace: 1, Number: 1}, block.MaxStoredMeta)
	uploadWithLargeMeta(t, b, catalogtest.Span{Trace: 2, Number: 2}, 0)
	found, err := catalog.NewScanner(b).Scan(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	h := found["t"]
	tooLarge := len(h.Damaged) == 1 && errors.Is(h.Damaged[0].Err, bucket.ErrTooLarge)
	if h.ReadError != nil || len(h.Blocks) != 1 || !tooLarge {
		t.Errorf("got %+v, want one block, one that is too large, and no error to retry", h)
	}
}
