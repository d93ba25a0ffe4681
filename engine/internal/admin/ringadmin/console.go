package ringadmin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/support/metric"
	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// Ring is an instance ring to serve.
type Ring struct {
	// Name is the short name in the API and in messages ("ingester"), Title the heading of its page.
	Name, Title string
	// Key is the key in Store, Path the path of the page ("/ingester/ring").
	Key, Path string
	Store     kv.Store
	// Lookup configures replication, zones and the heartbeat timeout.
	Lookup ring.Config
}

// PartitionRing is a partition ring to serve.
type PartitionRing struct {
	Name, Title, Key, Path string
	Store                  kv.Store
	// Instances is the Name of the owners' instance ring.
	Instances string
}

// Downscaler controls this process's partition for the downscale endpoints. *membership.Partition implements it.
type Downscaler interface {
	// Key returns the key of the partition ring, Current the partition in the latest snapshot.
	Key() string
	Current() (partition.Partition, bool)
	// PrepareDownscale fails with membership.ErrNotInactive if the partition is not INACTIVE.
	PrepareDownscale(ctx context.Context) error
	CancelDownscale(ctx context.Context) error
	DownscalePrepared() bool
}

// Uploader reports the progress of uploads for the drain status.
type Uploader interface {
	// NotUploadedBytes returns the size of the spans that are not uploaded yet.
	NotUploadedBytes() int64
}

// Config configures a [Console].
type Config struct {
	// Cluster is the name in the page headings, Server the instance id of this process.
	Cluster, Server string
	// Home is the content of the home page besides the rings.
	Home           Home
	Rings          []Ring
	PartitionRings []PartitionRing
	// Gossip is nil if no ring is gossiped.
	Gossip Gossip
	// Downscaler and Uploader are nil in processes without a partition.
	Downscaler Downscaler
	Uploader   Uploader
	// SpanLog describes the Kafka topic. Nil without the Kafka write path.
	SpanLog func(context.Context) (*ringapi.SpanLog, error)
	// RecentSpans counts the spans of a trace in the recent data of this process, by component. It is nil in processes
	// without recent data.
	RecentSpans func(ctx context.Context, tenantID string, id trace.ID) (map[string]int, error)
	// Outlooks reads the next steps of the partitions that are on their way out, for the View of a [Headline]. It may
	// be nil, and may return nil.
	Outlooks func(context.Context, *model.Snapshot) *client.Outlooks
	// OpenClient returns a client that starts at this process. It checks and makes all changes of rings.
	OpenClient func(client.Host) (*client.Client, error)
	// Changed is called after each change of a ring, and each that [Console.Audit] has made. It may be nil.
	Changed func(ringapi.Audit)
	// ForgetDisks records that disks will not return. It is nil in a process that keeps no records of disks.
	ForgetDisks func(context.Context, ringapi.ForgetDisks) error
	// WritePath returns the write path of a tenant.
	WritePath func(tenant string) string
	// Visible returns a text without the tenants that the caller of a request may not see.
	Visible func(ctx context.Context, text string) string
	// QueryHorizon is the time for which queries read recent data from the owners of an INACTIVE partition.
	QueryHorizon time.Duration
	// TokenFile contains the bearer token for changes; ClientCertificates also accepts verified certificates.
	// Without any of these, changes are disabled.
	TokenFile          string
	ClientCertificates bool
	// IsAdmin reports whether another bearer token permits changes. Nil: there are none.
	IsAdmin func(token string) bool
	// DownscaleWithoutCredential permits the downscale endpoints without a credential, for rollout tools.
	DownscaleWithoutCredential bool
	// AuditFile receives one JSON line per change. Empty: changes are only logged.
	AuditFile string
	// MakeRoom calls a write to AuditFile, and again if it can free space on a full disk. It may be nil.
	MakeRoom func(write func() error) error
	// Now replaces time.Now in tests.
	Now func() time.Time
}

// Console serves the pages and the API. It is safe for concurrent use and starts no goroutine.
type Console struct {
	cfg     Config
	auth    authorizer
	audit   *auditor
	log     *slog.Logger
	now     func() time.Time
	changes *prometheus.CounterVec
	pages   map[string]*template.Template
	rings   map[string]*Ring          // by name and by key
	parts   map[string]*PartitionRing // by name and by key
	// changing is held during a change, and looking while the cluster is read for a caller without a credential.
	changing, looking slowlock.Mutex
	results           results
}

// New returns a console. reg may be nil.
func New(cfg Config, log *slog.Logger, reg prometheus.Registerer) (*Console, error) {
	secret := make([]byte, 32)
	if _, err := rand.Read(secret); err != nil {
		return nil, fmt.Errorf("ring admin: %w", err)
	}
	c := &Console{
		cfg: cfg, log: log, now: cfg.Now, audit: &auditor{log: log, path: cfg.AuditFile, makeRoom: cfg.MakeRoom},
		auth:  authorizer{tokenFile: cfg.TokenFile, clientCerts: cfg.ClientCertificates, isAdmin: cfg.IsAdmin, secret: secret, cross: http.NewCrossOriginProtection()},
		rings: map[string]*Ring{}, parts: map[string]*PartitionRing{},
		changes: metric.NewCounterVec(prometheus.CounterOpts{
			Name: "tempo_ring_admin_changes_total", Help: "Attempts to change a ring over HTTP.",
		}, []string{"action", "result"}),
	}
	if c.now == nil {
		c.now = time.Now
	}
	pages, err := parsePages()
	c.pages = pages
	errs := []error{err}
	for i := range cfg.Rings {
		r := &c.cfg.Rings[i]
		errs = append(errs, c.checkRing(r.Name, r.Key, r.Path, r.Store))
		c.rings[r.Name], c.rings[r.Key] = r, r
	}
	for i := range cfg.PartitionRings {
		r := &c.cfg.PartitionRings[i]
		errs = append(errs, c.checkRing(r.Name, r.Key, r.Path, r.Store))
		if c.rings[r.Instances] == nil {
			errs = append(errs, fmt.Errorf("partition ring %q: no instance ring %q", r.Name, r.Instances))
		}
		c.parts[r.Name], c.parts[r.Key] = r, r
	}
	if reg != nil {
		errs = append(errs, reg.Register(c.changes))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("ring admin: %w", err)
	}
	return c, nil
}

// checkRing validates the settings of a ring.
func (c *Console) checkRing(name, key, path string, store kv.Store) error {
	switch {
	case name == "" || key == "" || path == "" || store == nil:
		return fmt.Errorf("ring %q needs a name, a key, a path and a store", name+key)
	case c.rings[name] != nil || c.rings[key] != nil || c.parts[name] != nil || c.parts[key] != nil:
		return fmt.Errorf("ring %q (%s) is configured twice", name, key)
	}
	return nil
}

// Handler returns the handler of all pages and the API, for the root of a mux or the patterns of [Console.Paths].
func (c *Console) Handler() http.Handler {
	mux := http.NewServeMux()
	for i := range c.cfg.Rings {
		r := &c.cfg.Rings[i]
		get, post := c.withForms(r.Title, ringForm(r),
			func(w http.ResponseWriter, req *http.Request) { c.ringPage(w, req, r) })
		mux.Handle("GET "+r.Path, get)
		mux.Handle("POST "+r.Path, post)
	}
	for i := range c.cfg.PartitionRings {
		r := &c.cfg.PartitionRings[i]
		get, post := c.withForms(r.Title, partitionForm(r),
			func(w http.ResponseWriter, req *http.Request) { c.partitionPage(w, req, r) })
		mux.Handle("GET "+r.Path, get)
		mux.Handle("POST "+r.Path, post)
	}
	c.apiRoutes(mux)
	mux.HandleFunc("GET /memberlist", c.memberlist)
	mux.HandleFunc("GET /{$}", c.root)
	mux.HandleFunc("GET "+homePath, c.home)
	if c.cfg.Downscaler != nil {
		mux.HandleFunc("/live-store/prepare-partition-downscale", c.preparePartitionDownscale)
		mux.HandleFunc("/live-store/prepare-downscale", c.prepareDownscale)
	}
	return headers(mux)
}

// Paths returns the patterns that Handler serves, for a mux with other handlers. Only the home page and the prefix
// of the API end with a slash.
func (c *Console) Paths() []string {
	paths := []string{"/{$}", homePath, ringapi.Prefix + "/", "/memberlist"}
	for _, r := range c.cfg.Rings {
		paths = append(paths, r.Path)
	}
	for _, r := range c.cfg.PartitionRings {
		paths = append(paths, r.Path)
	}
	if c.cfg.Downscaler != nil {
		paths = append(paths, "/live-store/prepare-partition-downscale", "/live-store/prepare-downscale")
	}
	return paths
}

// headers forbids caching, framing and external content.
func headers(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Content-Security-Policy",
			"default-src 'none'; img-src data:; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
		h.Set("Referrer-Policy", "same-origin")
		next.ServeHTTP(w, r)
	})
}

// ring returns a ring by name or key.
func (c *Console) ring(name string) (*Ring, error) {
	if r := c.rings[name]; r != nil {
		return r, nil
	}
	return nil, c.unknown(name)
}

func (c *Console) partitionRing(name string) (*PartitionRing, error) {
	if r := c.parts[name]; r != nil {
		return r, nil
	}
	return nil, c.unknown(name)
}

func (c *Console) unknown(name string) error {
	return &ringapi.Error{Code: ringapi.CodeNotFound, Ring: name, Message: "unknown ring", Hint: "GET " + ringapi.PatternRings + " lists all rings"}
}

// load reads an instance ring; a missing key is an empty ring.
func (r *Ring) load(ctx context.Context) (*ring.Desc, error) {
	d, err := membership.Rings(r.Store).Get(ctx, r.Key)
	if err != nil {
		return nil, storeError(r.Key, err)
	}
	if d == nil {
		d = ring.NewDesc()
	}
	return d, nil
}

func (r *Ring) options(tokens bool) ringapi.RingOptions {
	return ringapi.RingOptions{Key: r.Key, Name: r.Name, Lookup: r.Lookup, Tokens: tokens}
}

// load reads a partition ring; a missing key is an empty ring.
func (r *PartitionRing) load(ctx context.Context) (*partition.Desc, error) {
	d, err := membership.PartitionRings(r.Store).Get(ctx, r.Key)
	if err != nil {
		return nil, storeError(r.Key, err)
	}
	if d == nil {
		d = &partition.Desc{}
	}
	return d, nil
}

// loadPartitions reads a partition ring and the ring of its owners.
func (c *Console) loadPartitions(ctx context.Context, r *PartitionRing) (*partition.Desc, *ring.Desc, error) {
	d, err := r.load(ctx)
	if err != nil {
		return nil, nil, err
	}
	owners, err := c.rings[r.Instances].load(ctx)
	return d, owners, err
}

// partitionView returns the view of a partition ring and its owners.
func (c *Console) partitionView(ctx context.Context, r *PartitionRing, tokens bool) (ringapi.PartitionRing, error) {
	d, owners, err := c.loadPartitions(ctx, r)
	if err != nil {
		return ringapi.PartitionRing{}, err
	}
	return c.viewOf(r, d, owners, tokens), nil
}

func (c *Console) viewOf(r *PartitionRing, d *partition.Desc, owners *ring.Desc, tokens bool) ringapi.PartitionRing {
	instances := c.rings[r.Instances]
	o := ringapi.PartitionOptions{Key: r.Key, Name: r.Name, Instances: instances.Key, Lookup: instances.Lookup,
		Tokens: tokens}
	return ringapi.BuildPartitionRing(d, owners, o, c.now())
}

// storeError converts an error of the store.
func storeError(key string, err error) error {
	return &ringapi.Error{Code: ringapi.CodeUnavailable, Ring: key, Message: err.Error()}
}
