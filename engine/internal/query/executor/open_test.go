package executor

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
)

// slowBucket takes a second to open a block, and lacks block "3".
type slowBucket struct{}

type namedSource struct {
	columnar.Source
	name string
}

func (s namedSource) Name() string { return s.name }

func (slowBucket) Open(_ context.Context, _, id string) (columnar.Source, error) {
	<-time.After(time.Second)
	if id == "3" {
		return nil, errors.New("not found")
	}
	return namedSource{name: id}, nil
}

func TestBlocksOpenConcurrentlyInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, began, names := Opener{Blocks: slowBucket{}}, time.Now(), ""
		for _, s := range o.Open(t.Context(), []string{"1", "2", "3", "4", "5"}, dedup.UseAll) {
			names += s.Name()
		}
		if names != "1245" || time.Since(began) != time.Second || !slices.Equal(o.Missing, []string{"block 3: not found"}) {
			t.Errorf("opened %s in %s; missing: %q", names, time.Since(began), o.Missing)
		}
	})
}
