package assembly

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringadmin"
)

const (
	// A headline asks every node, and each visit to a page requests one. So it is used again for
	// headlineLife for each node of the cluster.
	headlineLife    = 20 * time.Millisecond
	headlineTimeout = 10 * time.Second
)

// headlines reads the headline of the cluster as ringctl does, so that the pages cannot disagree with it.
type headlines struct {
	engine *Engine

	mu      sync.Mutex // held while the cluster is read, so that requests share one reading
	last    ringadmin.Headline
	expires time.Time
}

func (h *headlines) get(ctx context.Context) ringadmin.Headline {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Now().Before(h.expires) {
		return h.last
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), headlineTimeout) // others wait for it too
	defer cancel()
	headline, life := model.HeadlineOf(), time.Second
	if s, err := h.read(ctx); err != nil {
		h.engine.log.Warn("cannot read the state of the cluster for a page", "err", err)
	} else {
		headline, life = model.HeadlineOf(s), time.Duration(1+len(s.Nodes))*headlineLife
	}
	h.last = ringadmin.Headline{Verdict: string(headline.Verdict), Text: headline.Text}
	h.expires = time.Now().Add(life)
	return h.last
}

// read returns the view of this process: by gossip, or else from its own pages.
func (h *headlines) read(ctx context.Context) (*model.Snapshot, error) {
	e := h.engine
	cfg := client.Config{Label: e.cfg.Memberlist.ClusterLabel, TLS: e.tls.Dialing(),
		HTTPPort: e.http.Addr().(*net.TCPAddr).Port}
	others := &http.Transport{TLSClientConfig: cfg.TLS, DisableKeepAlives: true}
	cfg.HTTPClient = &http.Client{Transport: ownPages{e.mux, others}}
	if e.rings.cluster != nil {
		cfg.Seeds = []string{e.rings.cluster.Addr()}
	} else {
		host, _, _ := net.SplitHostPort(e.rings.addr) // it was joined from host and port
		cfg.HTTP = []string{"http://" + net.JoinHostPort(host, ownPort)}
	}
	c, err := client.New(cfg)
	if err != nil {
		return nil, err
	}
	return c.Snapshot(ctx)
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
	w := httptest.NewRecorder()
	o.pages.ServeHTTP(w, r.Clone(r.Context()))
	response := w.Result()
	response.Request = r
	return response, nil
}
