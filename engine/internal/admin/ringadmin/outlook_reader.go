package ringadmin

import (
	"context"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

const (
	// outlooksTimeout bounds the wait of a page. After it, the next step of a partition is unknown.
	outlooksTimeout = 2 * time.Second
	// outlooksLife is the time for which a reading is used again, for each node of the cluster.
	outlooksLife = 5 * headlineLife
)

// outlookReader reads the next steps of partitions for the pages. For a partition that is on its way out, that reads
// the views of all nodes. So only one reading runs at a time, and pages share it.
type outlookReader struct {
	open func() (*client.Client, error)

	mu      sync.Mutex
	client  *client.Client // remembers since when blocks have the data of a partition
	last    *client.Outlooks
	expires time.Time
}

// NewOutlookReader returns a function for [Config].Outlooks that reads the cluster through a client of open.
func NewOutlookReader(open func() (*client.Client, error)) func(context.Context, *model.Snapshot) *client.Outlooks {
	return (&outlookReader{open: open}).read
}

func (o *outlookReader) read(ctx context.Context, s *model.Snapshot) *client.Outlooks {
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
