package assembly

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/engine/internal/admin/explorepage"
	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/kafka"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/status"
	"github.com/ringctl/ringctl/engine/internal/node/peer"
	"github.com/ringctl/ringctl/engine/internal/write/receiver"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// openPages adds the pages of the rings that the other steps have joined or watched, and the status pages.
func (e *Engine) openPages(node *status.Node) (_ *ringadmin.Console, err error) {
	var describeKafka func(context.Context) (*ringapi.SpanLog, error)
	if e.spans != nil {
		if describeKafka, err = kafka.Describer(e.cfg, e.spans, e.rings); err != nil {
			return nil, err
		}
	}
	ownClient := func() (*client.Client, error) { return node.OwnClient(e.routes, e.env, nil) }
	headlines := ringadmin.NewHeadlines(ownClient, e.log)
	e.life.Add("headline", headlines.Run)
	cfg := e.rings.Pages()
	cfg.SpanLog, cfg.RecentSpans = describeKafka, e.replicas.RecentSpans
	cfg.Outlooks = ringadmin.NewOutlookReader(ownClient)
	cfg.OpenClient = func(host client.Host) (*client.Client, error) { return node.OwnClient(e.routes, e.env, host) }
	cfg.Changed = e.openJournal(node, ownClient)
	cfg.WritePath = e.limits.WritePath
	cfg.Visible = func(ctx context.Context, text string) string { return server.ViewerOf(ctx).Text(text) }
	if node.FollowsDisks {
		cfg.ForgetDisks = node.Register.Forget
	}
	cfg.MakeRoom = cmp.Or(e.storage.WALDisk, e.storage.BlocksDisk).Spend
	cfg.Home = e.home()
	cfg.Home.Headline = func(ctx context.Context) ringadmin.Headline {
		h := headlines.Get(ctx)
		h.Text = cfg.Visible(ctx, h.Text)
		return h
	}
	cfg.Home.FirstPage, err = e.openFirstPage()
	if err != nil {
		return nil, err
	}
	if e.ports.Tokens != nil {
		cfg.IsAdmin = e.ports.Tokens.IsAdmin
	}
	if r := e.replicas[peer.RoleLiveStore]; r != nil {
		cfg.Uploader = r.Store()
	}
	console, err := ringadmin.New(cfg, e.log, e.life.Metrics)
	if err != nil {
		return nil, err
	}
	node.Audit = console.Audit
	e.serveTemporaryOverrides(node, console, e.serveQueryAdmin(node))
	e.serveConsole(console)
	e.limits.Publish(e.routes, e.life.Metrics)
	var further []status.Section
	if e.generator != nil {
		further = append(further, status.Section{Name: "metrics-generator",
			Write: func(w io.Writer, v server.Viewer) { e.generator.WriteStatus(w, v.Sees) }})
	}
	node.ServePages(e.routes, VersionLine(e.program.Build), further...)
	node.Serve(e.routes)
	return console, nil
}

func (e *Engine) serveConsole(console *ringadmin.Console) {
	h := console.Handler()
	for _, path := range console.Paths() {
		e.routes.Handle(path, h)
		if path == config.RingNamed(config.RingWorker).Path { // Tempo 2 calls the workers compactors
			e.routes.HandleFunc("/compactor/ring", func(w http.ResponseWriter, r *http.Request) {
				r = r.Clone(r.Context())
				r.URL.Path = path
				h.ServeHTTP(w, r)
			})
		}
	}
}

// publicReadiness is [Engine.Ready] for a page that every tenant can open.
func (e *Engine) publicReadiness() error {
	err := e.Ready()
	if err == nil || !e.cfg.MultiTenant {
		return err
	}
	return errors.New(server.WithoutTenants(err.Error()))
}

// home returns the content of the start page.
func (e *Engine) home() ringadmin.Home {
	version := ringadmin.Fact{Name: "version", Value: e.program.Build.Version}
	h := ringadmin.Home{Facts: append([]ringadmin.Fact{version}, e.facts()...), Ready: e.publicReadiness}
	if e.cfg.Has(config.TargetFrontend) {
		h.Links = append(h.Links,
			ringadmin.Link{Path: "/api/search", Title: "Search", About: "the newest traces as JSON; ?q= takes TraceQL"},
			ringadmin.Link{Path: "/api/v2/search/tags", Title: "Tags", About: "attributes and where they occur"})
	}
	h.Links = append(h.Links,
		ringadmin.Link{Path: "/ready", Title: "Ready",
			About: "200 when the process accepts requests, otherwise the reason"},
		ringadmin.Link{Path: "/metrics", Title: "Metrics", About: "for Prometheus"},
		ringadmin.Link{Path: "/status", Title: "Status", About: "the following pages in one"},
		ringadmin.Link{Path: "/status/services", Title: "Services", About: "the services of this process"},
		ringadmin.Link{Path: "/status/replicas", Title: "Replicas",
			About: "the replicas with the same recent spans, and whether they are equal"},
		ringadmin.Link{Path: "/status/endpoints", Title: "Endpoints", About: "the paths of the HTTP API"},
		ringadmin.Link{Path: "/status/version", Title: "Version", About: "as JSON at /api/status/buildinfo"})
	if e.ports.Admin != nil {
		h.Links = append(h.Links, ringadmin.Link{Path: "http://" + e.ports.Admin.Addr().String() + "/", Title: "Admin",
			About: "profiles, configuration and log level, on this machine"})
	}
	return h
}

// openFirstPage serves the views of traces, and returns the page that shows them; nil if this process has none.
func (e *Engine) openFirstPage() (*ringadmin.FirstPage, error) {
	if e.frontend == nil || !e.cfg.Frontend.Page.Enabled {
		return nil, nil
	}
	views, err := explorepage.New(explorepage.Config{API: e.api().Guarded(),
		Receivers: e.otlpReceivers, Tenants: e.cfg.MultiTenant, Tokens: e.ports.Tokens != nil,
		LogsURL: e.cfg.Frontend.Page.LogsURL})
	if err != nil {
		return nil, err
	}
	e.routes.Handle("GET "+explorepage.Path, views)
	page := &ringadmin.FirstPage{Title: "Traces"}
	page.Body, page.Style, page.Modules = explorepage.Document()
	return page, nil
}

// otlpReceivers returns the ports of this process for OTLP, that of HTTP first.
func (e *Engine) otlpReceivers() (all []explorepage.Receiver) {
	if e.receiver == nil {
		return nil
	}
	addrs := map[string]net.Addr{}
	e.receiver.EachAddr(func(protocol string, addr net.Addr) { addrs[protocol] = addr })
	names := map[string]string{receiver.OTLPHTTP: "http/protobuf", receiver.OTLPGRPC: "grpc"}
	for _, l := range slices.Backward(config.Listeners(e.cfg)) {
		if names[l.Protocol] == "" || addrs[l.Protocol] == nil {
			continue
		}
		r := explorepage.Receiver{Protocol: names[l.Protocol], Scheme: "http", Address: addrs[l.Protocol].String()}
		if e.ports.TLS.Clients() != nil || (l.Certificates != nil && l.Certificates.CertFile != "") {
			r.Scheme = "https"
		}
		all = append(all, r)
	}
	return all
}
