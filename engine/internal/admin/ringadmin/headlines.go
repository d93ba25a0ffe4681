package assembly

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/admin/localapi"
	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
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

// headlines reads the headline of the cluster in the background, when pages want it. They are needed most in an outage,
// when a reading is slowest, so none of them depends on its end.
type headlines struct {
	read   func(context.Context) (h ringadmin.Headline, life time.Duration)
	wanted chan struct{}

	mu          sync.Mutex
	last        ringadmin.Headline
	at, expires time.Time
	// done is closed at the end of the running reading, which was requested at began. It is nil without one.
	done  chan struct{}
	began time.Time
}

func newHeadlines(read func(context.Context) (ringadmin.Headline, time.Duration)) *headlines {
	return &headlines{read: read, wanted: make(chan struct{}, 1)}
}

// openHeadlines returns the function from which pages get the headline.
func (e *Engine) openHeadlines() func(context.Context) ringadmin.Headline {
	h := newHeadlines(e.readHeadline)
	e.services = append(e.services, service{"headline", h.run})
	return h.get
}

func (h *headlines) run(ctx context.Context) error {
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

func (h *headlines) get(context.Context) ringadmin.Headline {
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
		shown = ringadmin.Headline{Verdict: string(model.Unknown), Text: headlinePending}
	case age > 2*time.Second:
		shown.Text += " (" + age.Round(time.Second).String() + " ago)"
	}
	return shown
}

// request starts a reading if one is due, and returns the running one with what is left of its grace.
func (h *headlines) request() (done <-chan struct{}, grace time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.done == nil && !time.Now().Before(h.expires) {
		h.done, h.began = make(chan struct{}), time.Now()
		h.wanted <- struct{}{}
	}
	return h.done, headlineGrace - time.Since(h.began)
}

// readHeadline reads the headline as ringctl does, so that the pages cannot disagree with it.
func (e *Engine) readHeadline(ctx context.Context) (ringadmin.Headline, time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, headlineTimeout)
	defer cancel()
	headline, life := model.HeadlineOf(), time.Second
	s, err := e.readOwnView(ctx)
	if err != nil {
		e.log.Warn("cannot read the state of the cluster for a page", "err", err)
	} else {
		headline, life = model.HeadlineOf(s), time.Duration(1+len(s.Nodes))*headlineLife
	}
	return ringadmin.Headline{Verdict: string(headline.Verdict), Text: headline.Text, View: s}, life
}

// readOwnView returns the view of this process: by gossip, or else from its own pages.
func (e *Engine) readOwnView(ctx context.Context) (*model.Snapshot, error) {
	c, err := e.ownClient()
	if err != nil {
		return nil, err
	}
	return c.Snapshot(ctx)
}

// ownClient returns a client that starts at this process.
func (e *Engine) ownClient() (*client.Client, error) {
	cfg := client.Config{Label: e.cfg.Memberlist.ClusterLabel, TLS: e.tls.Dialing(),
		HTTPPort: e.http.Addr().(*net.TCPAddr).Port, Dial: e.dialer()}
	others := &http.Transport{TLSClientConfig: cfg.TLS, DisableKeepAlives: true}
	if cfg.Dial != nil {
		others.DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) { return cfg.Dial(ctx, addr) }
	}
	cfg.HTTPClient = &http.Client{Transport: ownPages{e.mux, others}}
	if e.rings.cluster != nil {
		cfg.Seeds = []string{e.rings.cluster.Addr()}
	} else {
		host, _, _ := net.SplitHostPort(e.rings.addr) // it was joined from host and port
		cfg.HTTP = []string{"http://" + net.JoinHostPort(host, ownPort)}
	}
	return client.New(cfg)
}

// ownPort marks the requests to this process. No server has it.
const ownPort = "0"

// ownPages serves the requests to this process without a connection, which would need the credentials of a client.
type ownPages struct {
	pages  http.Handler
	others http.RoundTripper
}

func (o ownPages) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Port() != ownPort {
		return o.others.RoundTrip(r)
	}
	return localapi.Transport{Handler: o.pages}.RoundTrip(r)
}
