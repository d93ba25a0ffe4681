package origin

import (
	"context"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// distant is a source whose searches match 100 traces, and whose lookups wait.
type distant struct {
	Source
	lookups atomic.Int32
	release chan struct{}
}

func (*distant) Search(context.Context, Scope, Window) (found []Match, more bool, _ error) {
	for i := range 100 {
		found = append(found, Match{ID: strconv.Itoa(i), Spans: 1})
	}
	return found, false, nil
}

func (*distant) Preload(context.Context, []string) {}

func (d *distant) Trace(context.Context, string) (*Trace, error) {
	d.lookups.Add(1)
	<-d.release
	return nil, nil
}

func TestSampleTakesFewRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := &distant{release: make(chan struct{})}
		s := &sampler{source: source, traces: map[string]*Trace{}}
		go func() {
			if _, err := s.read(t.Context(), []draw{{traces: 100, into: new([]*Trace)}}); err != nil {
				t.Error(err)
			}
		}()
		synctest.Wait()
		if got := source.lookups.Load(); got != 32 {
			t.Errorf("got %d lookups at once, want 32", got)
		}
		close(source.release)
		synctest.Wait()
	})
}
