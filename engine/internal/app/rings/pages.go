package assembly

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// openForPages opens the stores of the rings that a query-frontend does not use itself. Its address is the one that
// people have, so it serves their pages too. It does not watch the rings: a page reads its ring when it is requested.
func (r *rings) openForPages() error {
	for _, name := range []string{config.RingDistributor, config.RingIngester, config.RingLiveStore,
		config.RingPartitions, config.RingWorker} {
		s := config.RingNamed(name)
		ownersUnknown := s.Partitions != nil && r.stores[s.Owners] == nil
		if ownersUnknown || slices.Contains(s.KVStore(r.cfg).Stores(), "inmemory") { // no other process could fill it
			continue
		}
		if _, err := r.store(s); err != nil {
			return err
		}
	}
	return nil
}

const (
	// outlooksTimeout bounds the wait of a page. After it, the next step of a partition is unknown.
	outlooksTimeout = 2 * time.Second
	// outlooksLife is the time for which a reading is used again, for each node of the cluster.
	outlooksLife = 5 * headlineLife
)

// outlooks reads the next steps of partitions for the pages. For a partition that is on its way out, that reads the
// views of all nodes. So only one reading runs at a time, and pages share it.
type outlooks struct {
	open func() (*client.Client, error)

	mu      sync.Mutex
	client  *client.Client // remembers since when blocks have the data of a partition
	last    *client.Outlooks
	expires time.Time
}

func (o *outlooks) read(ctx context.Context, s *model.Snapshot) *client.Outlooks {
	o.mu.Lock()
	defer o.mu.Unlock()
	if time.Now().Before(o.expires) {
		return o.last
	}
	if o.client == nil {
		c, err := o.open()
		if err != nil { // the headline reports it
			return nil
		}
		o.client = c
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), outlooksTimeout)
	defer cancel()
	o.last = o.client.Outlooks(ctx, s, client.OutlookRequest{})
	o.expires = time.Now().Add(min(time.Duration(1+len(s.Nodes))*outlooksLife, headlineMaxAge))
	return o.last
}
