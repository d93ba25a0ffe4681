package ringadmin

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

//go:embed page
var pageFiles embed.FS

// style is the style sheet of all pages.
//
//go:embed page/style.css
var style string

// layout contains the common data of all pages.
type layout struct {
	Title, Cluster, Server, Key, Name string
	Now                               time.Time
	Style                             template.CSS
	Root                              string    // the relative link to /, so that links work below a prefix
	Nav, RingNav                      []navItem // RingNav is only on the pages of rings
	State                             *Headline // of the cluster
	// Writable, CSRF and NeedToken configure the forms, ShowTokens the token lists.
	Writable, NeedToken, ShowTokens bool
	CSRF                            string
}

type navItem struct {
	Title, Path string
	Here        bool
}

func (c *Console) layout(r *http.Request, title, name, key string) layout {
	now := c.now()
	l := layout{
		Title: title, Cluster: c.cfg.Cluster, Server: c.cfg.Server, Name: name, Key: key, Now: now.UTC(),
		Writable: c.auth.enabled(), NeedToken: c.auth.certificate(r) == "",
		CSRF: c.auth.sign(r.URL.Path, now), Style: template.CSS(style), ShowTokens: r.URL.Query().Get("tokens") == "true",
	}
	l.State = c.headline(r)
	l.Root = cmp.Or(strings.Repeat("../", max(strings.Count(r.URL.Path, "/")-1, 0)), "./")
	l.Nav, l.RingNav = c.navigation(r.URL.Path)
	return l
}

// navigation returns the sections, and the rings if the page at a path is one of them.
func (c *Console) navigation(here string) (sections, rings []navItem) {
	item := func(title, path string) navItem { return navItem{title, path, path == here} }
	for _, ring := range c.cfg.Rings {
		rings = append(rings, item(ring.Title, ring.Path))
	}
	for _, ring := range c.cfg.PartitionRings {
		rings = append(rings, item(ring.Title, ring.Path))
	}
	inRings := slices.ContainsFunc(rings, func(ring navItem) bool { return ring.Here })
	if first := c.cfg.Home.FirstPage; first != nil {
		sections = append(sections, item(first.Title, "/"))
	} else if here == "/" {
		here = homePath
	}
	if len(rings) > 0 {
		sections = append(sections, navItem{"Rings", rings[0].Path, inRings})
	}
	if c.cfg.Gossip != nil {
		sections = append(sections, item("Memberlist", "/memberlist"))
	}
	sections = append(sections, item("Process", homePath))
	if !inRings {
		return sections, nil
	}
	return sections, rings
}

// relative returns the link to a path of this server from a page whose link to / is root. It does not change a URL.
func relative(root, target string) string {
	if path, isPath := strings.CutPrefix(target, "/"); isPath {
		return root + path
	}
	return target
}

// pageNames are the names of the templates.
var pageNames = [...]string{"first.html", "home.html", "ring.html", "partition.html", "change.html", "memberlist.html",
	"error.html"}

// parsePages reads the templates, each with the layout.
func parsePages() (map[string]*template.Template, error) {
	pages := map[string]*template.Template{}
	functions := template.FuncMap{"ago": ago, "stamp": stampTime, "percent": percent, "marks": marks,
		"extent": func(h ringapi.Holder) string { return ringapi.HolderExtent(h) }, "relative": relative,
		"size": humanize.Bytes[int]}
	for _, name := range pageNames {
		t, err := template.New("layout.html").Funcs(functions).
			ParseFS(pageFiles, "page/layout.html", "page/"+name)
		if err != nil {
			return nil, fmt.Errorf("page %s: %w", name, err)
		}
		pages[name] = t
	}
	return pages, nil
}

// render writes a page. It renders in memory first, so that a failure results in an error response.
func (c *Console) render(w http.ResponseWriter, status int, name string, data any) {
	var page bytes.Buffer
	if err := c.pages[name].Execute(&page, data); err != nil {
		c.log.Error("failed to render a page", "page", name, "err", err)
		http.Error(w, "failed to render the page", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = page.WriteTo(w) // fails only if the client disconnected
}

// wantsJSON reports whether the request asks for JSON, by ?format=json or the Accept header.
func wantsJSON(r *http.Request) bool {
	return r.URL.Query().Get("format") == "json" || strings.Contains(r.Header.Get("Accept"), "application/json")
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		http.Error(w, "encode the response: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(b) // fails only if the client disconnected
}

// fail responds with an error: as JSON, as a page for browsers, or as text.
func (c *Console) fail(w http.ResponseWriter, r *http.Request, title string, err error) {
	e := ringapi.AsError(err)
	status := ringapi.StatusOf(e.Code).HTTP
	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	switch {
	case strings.HasPrefix(r.URL.Path, ringapi.Prefix) || wantsJSON(r):
		writeJSON(w, status, e)
	case strings.Contains(r.Header.Get("Accept"), "text/html"):
		c.render(w, status, "error.html", struct {
			layout
			Err  *ringapi.Error
			Back string
		}{c.layout(r, title, "", ""), e, r.URL.Path})
	default:
		http.Error(w, e.Error(), status)
	}
}

func stampTime(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.UTC().Format(time.RFC3339)
}

// ago describes the distance of a time from now.
func ago(t, now time.Time) string {
	if t.IsZero() {
		return "never"
	}
	d := now.Sub(t)
	if d < 0 {
		return "in " + humanize.Age(-d)
	}
	return humanize.Age(d) + " ago"
}

func percent(p float64) string { return humanize.Spaced(humanize.Percent(p)) }
