package executor

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/dedup"
	"github.com/ringctl/ringctl/engine/internal/query/querytest"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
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
		q, began, names := NewQuery(&query.Request{}, querytest.Blocks(slowBucket{}.Open), nil), time.Now(), ""
		q.Open(t.Context(), []string{"1", "2", "3", "4", "5"}, dedup.UseAll)
		for _, s := range q.sources {
			names += s.Name()
		}
		missing := gap.Texts(q.gaps)
		if names != "1245" || time.Since(began) != time.Second || !slices.Equal(missing, []string{"block 3: not found"}) {
			t.Errorf("opened %s in %s; missing: %q", names, time.Since(began), missing)
		}
	})
}
