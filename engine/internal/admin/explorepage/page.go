// Package explorepage draws the results of package explore for a browser.
//
// The document at / is the same for everyone and runs no query, so it loads while queries hang or fail. Its script gets
// the view that the address describes from [Path], with the user's token and tenant. That path lies below /api, so
// whatever protects the API also protects the views. All links are relative, which makes them work below any prefix.
package explorepage

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/klauspost/compress/gzhttp"
	"github.com/klauspost/compress/gzip"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/admin/localapi"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// Path serves the views as parts of an HTML document.
const Path = "/api/page"

var (
	//go:embed web/*.html
	templateFiles embed.FS
	//go:embed web/shell.htm
	shell string
	//go:embed web/page.css
	style string
	//go:embed web/page.js
	pageScript string
	//go:embed web/charts.js
	chartScript string
	//go:embed web/waterfall.js
	waterfallScript string
	//go:embed web/tables.js
	tableScript string
)

// Document returns the parts of the document at /.
func Document() (body template.HTML, css template.CSS, modules []template.JS) {
	return template.HTML(shell), template.CSS(style),
		[]template.JS{template.JS(chartScript), template.JS(waterfallScript), template.JS(tableScript),
			template.JS(pageScript)}
}

// Config configures the views.
type Config struct {
	// API serves Tempo's HTTP API, and checks the credentials of each request.
	API http.Handler
	// Receivers returns the URLs at which this process accepts OTLP. It returns none if that is the job of others.
	Receivers func() []Receiver
	// LogsURL is the template of the link from a span to its logs; "" if there is none.
	LogsURL string
	// Tenants and Tokens are true if clients need them.
	Tenants, Tokens bool
}

// Receiver is a port for spans. Protocol is a value of OTEL_EXPORTER_OTLP_PROTOCOL.
type Receiver struct{ Protocol, Scheme, Address string }

// handler serves [Path].
type handler struct {
	cfg       Config
	templates *template.Template
}

// New returns the handler of the views. It compresses them, because a trace takes 700 bytes of HTML for each span.
func New(cfg Config) (http.Handler, error) {
	templates, err := template.New("").Funcs(functions).ParseFS(templateFiles, "web/*.html")
	if err != nil {
		return nil, fmt.Errorf("read the web UI's templates: %w", err)
	}
	// A small first update must not decide against compression, because the whole view follows in the same response.
	compress, err := gzhttp.NewWrapper(gzhttp.MinSize(0), gzhttp.CompressionLevel(gzip.BestSpeed),
		gzhttp.EnableZstd(false))
	if err != nil {
		return nil, fmt.Errorf("set up the compression of the web UI: %w", err)
	}
	return compress(&handler{cfg, templates}), nil
}

// view is one request for a view, and what the templates draw of it.
type view struct {
	Config
	*address
	api       localapi.Client
	progress  *progress
	templates *template.Template
	host      string // as the browser names this server

	// nameQuery finds the spans that the search field names, if its text is no query. The text stays in the address,
	// because in another range it may turn out to be a service.
	nameQuery string
	// Tenant is the one whose spans are shown, which a gateway may have chosen.
	Tenant string
	Title  string
	// Queries is the TraceQL behind the view, and Missing describes what its results lack.
	Queries []string
	Missing string
	// Mixed is set if the view adds up several environments or namespaces.
	Mixed *explore.Mix
	// Refreshes is true if the browser should load the view again and again.
	Refreshes bool
	// Data is for the template of the view. A view that has failed may also have it, to show its forms.
	Data    any
	Problem string
}

// loaders run the queries of each view. The template of a view has its name.
var loaders = map[string]func(*view, context.Context) error{
	"overview": (*view).loadOverview,
	"origin":   (*view).loadOrigin,
	"map":      (*view).loadMap,
	"compare":  (*view).loadComparison,
	"traces":   (*view).loadTraces,
	"metrics":  (*view).loadMetrics,
	"trace":    (*view).loadWaterfall,
	"time":     (*view).loadStats,
	"links":    (*view).loadLinks,
	"diff":     (*view).loadDiff,
}

// ServeHTTP draws a view. Missing or wrong credentials result in plain text, as they do in the API.
func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	p := &progress{w: w, isWanted: strings.Contains(r.Header.Get("Accept"), updatesType)}
	api := localapi.New(localapi.Transport{Handler: h.cfg.API, Header: r.Header, RemoteAddr: r.RemoteAddr,
		Finished: func(status int) { p.finish(status == http.StatusOK) }})
	v := &view{Config: h.cfg, api: api, progress: p, templates: h.templates,
		host: r.Host, Tenant: r.Header.Get(localapi.TenantHeader)}
	var err error
	v.address, err = parseAddress(r.URL.Query(), time.Now().Add(time.Second).Truncate(time.Second))
	if v.Tenants && v.Get("tenant") == "" { // a token has chosen it, and the reader of a link may have another token
		v.set("tenant", v.Tenant)
	}
	if err == nil {
		err = v.routeName(r.Context())
	}
	if err == nil {
		err = loaders[v.View()](v, r.Context())
	}
	status := http.StatusOK
	if err != nil {
		status, v.Problem = explain(err)
	}
	html, err := v.draw()
	if err != nil {
		status = http.StatusInternalServerError
	}
	switch {
	case p.hasBegun():
		p.send(html, status)
	case err != nil:
		http.Error(w, "failed to draw the view: "+err.Error(), status)
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		http.Error(w, v.Problem, status)
	default:
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, html) // fails only if the client disconnected
	}
}

// placed returns the API for the environment and the namespace of the address.
func (v *view) placed() explore.API { return explore.In(v.api, v.Place()) }

func (v *view) draw() (string, error) {
	var out strings.Builder
	err := v.templates.ExecuteTemplate(&out, "head", v)
	if v.Data != nil {
		err = cmp.Or(err, v.templates.ExecuteTemplate(&out, v.View(), v))
	}
	if err := cmp.Or(err, v.templates.ExecuteTemplate(&out, "foot", v)); err != nil {
		return "", err
	}
	return out.String(), nil
}

// showInterim sends the data that the view has so far. They also stay, below the problem, if a later query fails.
func (v *view) showInterim() {
	if v.progress.isWanted {
		html, _ := v.draw() // the last drawing reports an error
		v.progress.send(html, 0)
	}
}

// explain returns the status and the text of an error, without the hints that concern ringctl.
func explain(err error) (status int, text string) {
	if refusal, ok := errors.AsType[*traceclient.StatusError](err); ok {
		return refusal.Status, cmp.Or(refusal.Message, refusal.Error())
	}
	if errors.As(err, new(explore.InputError)) || errors.As(err, new(inputError)) {
		return http.StatusBadRequest, err.Error()
	}
	failure, ok := errors.AsType[*model.Error](err)
	switch {
	case !ok:
		return http.StatusInternalServerError, err.Error()
	case failure.Code == model.CodeNotFound:
		return http.StatusNotFound, "This trace was not found. Check its ID and the tenant; traces are removed after " +
			"their retention."
	case failure.Code == model.CodeUsage:
		return http.StatusBadRequest, failure.Err.Error()
	}
	return http.StatusServiceUnavailable, failure.Err.Error()
}
