package ringadmin

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/ring"
	"github.com/ringctl/ringctl/engine/ringapi"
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
var pageNames = [...]string{"first.html", "home.html", "ring.html", "partition.html", "memberlist.html", "error.html"}

// parsePages reads the templates, each with the layout.
func parsePages() (map[string]*template.Template, error) {
	pages := map[string]*template.Template{}
	functions := template.FuncMap{"ago": ago, "stamp": stampTime, "margin": margin, "versions": versions,
		"relative": relative}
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

// ringRow is one instance on the page.
type ringRow struct {
	ringapi.Instance
	Hue              int
	Class, StateText string
	Alive            bool
}

func (c *Console) ringPage(w http.ResponseWriter, req *http.Request, r *Ring) {
	d, err := r.load(req.Context())
	if err != nil {
		c.fail(w, req, r.Title, err)
		return
	}
	view := ringapi.BuildRing(d, r.options(true), c.now())
	if wantsJSON(req) {
		writeJSON(w, http.StatusOK, view.Page())
		return
	}
	data := struct {
		layout
		View     ringapi.Ring
		Timeout  string
		Versions bool
		Drawing  drawing
		Zones    []zoneRow
		Rows     []ringRow
	}{layout: c.layout(req, r.Title, r.Name, r.Key), View: view, Timeout: span(r.Lookup.HeartbeatTimeout), Drawing: drawRing(view)}
	for _, z := range view.Zones {
		data.Zones = append(data.Zones, zoneRow{z, spread(view, z.Name)})
	}
	for n, i := range view.Instances {
		row := ringRow{Instance: i, Hue: hue(n), StateText: i.State, Class: "ok", Alive: i.Health == ringapi.Healthy}
		if i.State != "ACTIVE" {
			row.Class = "warn"
		}
		if i.Health != ringapi.Healthy {
			row.Class, row.StateText = "bad", strings.ToUpper(i.Health)+" ("+i.State+")"
		}
		if !data.ShowTokens {
			row.Tokens = nil
		}
		data.Versions = data.Versions || versions(i.Versions) != ""
		data.Rows = append(data.Rows, row)
	}
	c.render(w, http.StatusOK, "ring.html", data)
}

// versions describes the versions of an instance by name. It leaves out the marks that only order its own steps.
func versions(all map[uint64]uint64) string {
	var texts []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		switch key {
		case ring.MarkZones, ring.MarkFactor, ring.MarkNew:
		case ring.MarkStopping, ring.MarkDrained, ring.MarkExcluded:
			if all[key] != 0 {
				texts = append(texts, ring.MarkName(key))
			}
		default:
			texts = append(texts, fmt.Sprintf("%d:%d", key, all[key]))
		}
	}
	return strings.Join(texts, " ")
}

// zoneRow is one zone on the page.
type zoneRow struct {
	ringapi.Zone
	Spread string
}

// spread describes how evenly the instances of a zone own its keys.
func spread(v ringapi.Ring, zone string) string {
	lo, hi, n := 100.0, 0.0, 0
	for _, i := range v.Instances {
		if i.Zone == zone && i.NumTokens > 0 {
			lo, hi, n = min(lo, i.Ownership), max(hi, i.Ownership), n+1
		}
	}
	switch n {
	case 0:
		return "–"
	case 1:
		return fmt.Sprintf("%.1f %%", hi)
	}
	return fmt.Sprintf("%.1f to %.1f %%, ideal: %.1f %%", lo, hi, 100/float64(n))
}

// partitionRow is one partition on the page, with its owners by zone.
type partitionRow struct {
	ringapi.Partition
	Hue       int
	Class     string
	Cells     [][]ownerCell
	Moves     []move
	Removable bool
	Gone      []string // owners without instance
}

type ownerCell struct {
	ringapi.Owner
	Class string
}

type move struct{ Value, Text string }

func (c *Console) partitionPage(w http.ResponseWriter, req *http.Request, r *PartitionRing) {
	view, err := c.partitionView(req.Context(), r, true)
	if err != nil {
		c.fail(w, req, r.Title, err)
		return
	}
	if wantsJSON(req) {
		writeJSON(w, http.StatusOK, view.Page())
		return
	}
	data := struct {
		layout
		View                 ringapi.PartitionRing
		Timeout              string
		Zones                []string
		ZoneRows             []ownerZoneRow
		Readable, OwnerCount int
		Drawing              drawing
		Rows                 []partitionRow
	}{layout: c.layout(req, r.Title, r.Name, r.Key), View: view, Timeout: span(c.rings[r.Instances].Lookup.HeartbeatTimeout), Drawing: drawPartitions(view)}
	data.Zones = ownerZones(view)
	data.ZoneRows = ownerZoneRows(view, data.Zones)
	for n, p := range view.Partitions {
		data.OwnerCount += len(p.Owners)
		if p.HealthyOwners > 0 {
			data.Readable++
		}
		data.Rows = append(data.Rows, newPartitionRow(p, hue(n), data.Zones, data.ShowTokens))
	}
	c.render(w, http.StatusOK, "partition.html", data)
}

func newPartitionRow(p ringapi.Partition, hue int, zones []string, tokens bool) partitionRow {
	row := partitionRow{Partition: p, Hue: hue, Class: "warn", Removable: p.State == "INACTIVE" && len(p.Owners) == 0 && !p.Locked}
	if p.State == "ACTIVE" {
		row.Class = "ok"
	}
	if !tokens {
		row.Tokens = nil
	}
	row.Cells = make([][]ownerCell, len(zones))
	for _, o := range p.Owners {
		cell := ownerCell{Owner: o, Class: "ok"}
		if o.Health != ringapi.Healthy {
			cell.Class = "bad"
		}
		if o.Health == ringapi.Missing {
			row.Gone = append(row.Gone, o.ID)
		}
		z := slices.Index(zones, o.Zone)
		row.Cells[z] = append(row.Cells[z], cell)
	}
	if p.Locked {
		return row
	}
	switch p.State {
	case "PENDING":
		row.Moves = []move{{"Active", "change to ACTIVE"}, {"Inactive", "change to INACTIVE"}}
	case "ACTIVE":
		row.Moves = []move{{"Inactive", "change to INACTIVE"}}
	case "INACTIVE":
		row.Moves = []move{{"Active", "change to ACTIVE"}}
	}
	return row
}

func ownerZones(v ringapi.PartitionRing) []string {
	zones := []string{}
	for _, p := range v.Partitions {
		for _, o := range p.Owners {
			zones = append(zones, o.Zone)
		}
	}
	slices.Sort(zones)
	if zones = slices.Compact(zones); len(zones) == 0 {
		return []string{""}
	}
	return zones
}

// ownerZoneRow counts the owners of one zone.
type ownerZoneRow struct {
	Name            string
	Owners, Healthy int
}

func ownerZoneRows(v ringapi.PartitionRing, zones []string) []ownerZoneRow {
	rows := make([]ownerZoneRow, len(zones))
	for n, z := range zones {
		rows[n].Name = z
	}
	for _, p := range v.Partitions {
		for _, o := range p.Owners {
			n := slices.Index(zones, o.Zone)
			rows[n].Owners++
			if o.Health == ringapi.Healthy {
				rows[n].Healthy++
			}
		}
	}
	return rows
}

// margin describes a quorum margin.
func margin(q *ringapi.Quorum) string {
	switch {
	case q.Margin < 0:
		return fmt.Sprintf("%d missing", -q.Margin)
	case q.Margin == 0:
		return "none"
	}
	return fmt.Sprintf("%d", q.Margin)
}

func stampTime(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.UTC().Format(time.RFC3339)
}
