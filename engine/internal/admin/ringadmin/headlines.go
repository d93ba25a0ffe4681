package ringadmin

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

const (
	// A headline asks every node, and each visit to a page requests one. So it is used again for
	// headlineLife for each node of the cluster.
	headlineLife    = 20 * time.Millisecond
	headlineTimeout = 10 * time.Second
	// headlineGrace lets a page have the reading that it has started, if the cluster responds at once.
	headlineGrace = 200 * time.Millisecond
	// headlineMaxAge is the age up to which a page shows an earlier reading instead.
	headlineMaxAge  = 15 * time.Second
	headlinePending = "the state of the cluster is being read; reload in a moment"
)

// Headlines reads the headline of the cluster in the background, when pages want it. They are needed most in an outage,
// when a reading is slowest, so none of them depends on its end.
type Headlines struct {
	read   func(context.Context) (h Headline, life time.Duration)
	wanted chan struct{}

	mu          sync.Mutex
	last        Headline
	at, expires time.Time
	// done is closed at the end of the running reading, which was requested at began. It is nil without one.
	done  chan struct{}
	began time.Time
}

func newHeadlines(read func(context.Context) (Headline, time.Duration)) *Headlines {
	return &Headlines{read: read, wanted: make(chan struct{}, 1)}
}

// NewHeadlines returns headlines that read the cluster through the clients of open.
func NewHeadlines(open func() (*client.Client, error), log *slog.Logger) *Headlines {
	return newHeadlines(func(ctx context.Context) (Headline, time.Duration) { return readHeadline(ctx, open, log) })
}

// Run makes the readings until ctx ends.
func (h *Headlines) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-h.wanted:
		}
		headline, life := h.read(ctx)
		h.mu.Lock()
		close(h.done)
		h.last, h.at, h.expires, h.done = headline, time.Now(), time.Now().Add(life), nil
		h.mu.Unlock()
	}
}

// Get returns the latest headline. It starts a reading if one is due, and waits only briefly for it.
func (h *Headlines) Get(context.Context) Headline {
	if done, grace := h.request(); done != nil {
		select {
		case <-done:
		case <-time.After(grace):
		}
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	shown := h.last
	switch age := time.Since(h.at); {
	case h.done == nil:
	case age > headlineMaxAge:
		shown = Headline{Verdict: string(model.Unknown), Text: headlinePending}
	case age > 2*time.Second:
		shown.Text += " (" + age.Round(time.Second).String() + " ago)"
	}
	return shown
}

// request starts a reading if one is due, and returns the running one with what is left of its grace.
func (h *Headlines) request() (done <-chan struct{}, grace time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.done == nil && !time.Now().Before(h.expires) {
		h.done, h.began = make(chan struct{}), time.Now()
		h.wanted <- struct{}{}
	}
	return h.done, headlineGrace - time.Since(h.began)
}

// readHeadline reads the headline as ringctl does, so that the pages cannot disagree with it.
func readHeadline(
	ctx context.Context, open func() (*client.Client, error), log *slog.Logger,
) (Headline, time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, headlineTimeout)
	defer cancel()
	headline, life := model.HeadlineOf(), time.Second
	s, err := readOwnView(ctx, open)
	if err != nil {
		log.Warn("cannot read the state of the cluster for a page", "err", err)
	} else {
		headline, life = model.HeadlineOf(s), time.Duration(1+len(s.Nodes))*headlineLife
	}
	return Headline{Verdict: string(headline.Verdict), Text: headline.Text, View: s}, life
}

// readOwnView returns the view of this process: by gossip, or else from its own pages.
func readOwnView(ctx context.Context, open func() (*client.Client, error)) (*model.Snapshot, error) {
	c, err := open()
	if err != nil {
		return nil, err
	}
	return c.Snapshot(ctx)
}
