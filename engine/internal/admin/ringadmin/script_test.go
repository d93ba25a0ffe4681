package ringadmin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/engine/internal/admin/localapi"
	"github.com/ringctl/ringctl/engine/internal/node/membership"
	"github.com/ringctl/ringctl/internal/cluster/kv/memkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/script"
)

func TestScripts(t *testing.T) {
	script.Run(t, "testdata/scripts/*.txt", func(t *testing.T) func([]string) string {
		s := newStage(t)
		return func(args []string) string { return s.exec(words(strings.Join(args, " "))) }
	})
}

// compareGolden compares a file with the result of make, or updates it.
func compareGolden(t *testing.T, file string, make func(want string) string) {
	t.Helper()
	want, err := os.ReadFile(file)
	if err != nil && !script.Updating() {
		t.Fatal(err)
	}
	got := make(string(want))
	if got == string(want) {
		return
	}
	if script.Updating() {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	w, g := strings.Split(string(want), "\n"), strings.Split(got, "\n")
	for i := range max(len(w), len(g)) {
		if i >= len(w) || i >= len(g) || w[i] != g[i] {
			t.Fatalf("%s: line %d is\n%s\nand was\n%s", file, i+1, at(g, i), at(w, i))
		}
	}
}

func at(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "(end)"
}

// words splits a line at spaces outside '…'.
func words(s string) []string {
	var out []string
	for _, m := range regexp.MustCompile(`[^\s']*'[^']*'|\S+`).FindAllString(s, -1) {
		out = append(out, strings.ReplaceAll(m, "'", ""))
	}
	return out
}

// stage is a server with an in-memory store and a clock that the script controls.
type stage struct {
	t     *testing.T
	now   time.Time
	store *memkv.Store
	audit string
	cfg   Config
	http  http.Handler
	down  *fakeDownscaler
	// form is the address of the form that was shown last, and hidden has its hidden fields.
	form   string
	hidden url.Values
}

const adminToken = "sesame-sesame-sesame"

var epoch = time.Date(2026, 11, 20, 12, 0, 0, 0, time.UTC)

func newStage(t *testing.T) *stage {
	dir := t.TempDir()
	s := &stage{t: t, now: epoch, store: memkv.New(), audit: filepath.Join(dir, "audit.jsonl"), down: &fakeDownscaler{}}
	token := filepath.Join(dir, "token")
	if err := os.WriteFile(token, []byte(adminToken+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.cfg = Config{
		Cluster: "prod-eu", Server: "tempod-0", TokenFile: token, AuditFile: s.audit, QueryHorizon: 30 * time.Minute,
		Rings: []Ring{
			{Name: "ingester", Title: "Ingester ring", Key: "collectors/ring", Path: "/ingester/ring", Store: s.store,
				Lookup: ring.Config{ReplicationFactor: 3, ZoneAwareness: true, HeartbeatTimeout: time.Minute}},
			{Name: "live-store", Title: "Live-store ring", Key: "collectors/live-store", Path: "/live-store/ring", Store: s.store,
				Lookup: ring.Config{HeartbeatTimeout: time.Minute}},
		},
		PartitionRings: []PartitionRing{{Name: "livestore-partitions", Title: "Partition ring", Key: "collectors/livestore-partitions",
			Path: "/partition-ring", Store: s.store, Instances: "live-store"}},
		Now: func() time.Time { return s.now }, OpenClient: s.openClient,
		WritePath: func(tenant string) string { return map[bool]string{false: "replicated", true: "kafka"}[tenant == "k"] },
		Visible:   func(_ context.Context, text string) string { return text },
		Home: Home{
			Headline: func(context.Context) Headline {
				return Headline{Verdict: "WARNING", Text: "<ingester-1> is down; writes and queries work"}
			},
			Facts: []Fact{{"target", "ingester,live-store"}, {"gossip", "10.0.0.1:7946"}},
			Links: []Link{{"/metrics", "Metrics", "of this process, for Prometheus"}},
			Ready: func() error { return errors.New("ingester: <no> tokens yet") },
		},
	}
	s.open()
	return s
}

// openClient returns a client that reads the ring pages, as in a process without gossip.
func (s *stage) openClient(host client.Host) (*client.Client, error) {
	pages := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/memberlist" {
			http.NotFound(w, r)
			return
		}
		s.http.ServeHTTP(w, r)
	})
	return client.New(client.Config{HTTP: []string{"http://tempod-0:0"}, Host: host, Now: s.cfg.Now, Product: "tempod",
		HTTPClient: &http.Client{Transport: localapi.Transport{Handler: pages}}, AssumeReady: true,
		HeartbeatTimeout: time.Minute, ReplicationFactor: 3, ZoneAware: new(true),
		Dial: func(context.Context, string) (net.Conn, error) { return nil, errors.New("the stage has no network") }})
}

// open creates the handler for the current configuration.
func (s *stage) open() {
	c, err := New(s.cfg, slog.New(slog.NewTextHandler(io.Discard, nil)), nil)
	if err != nil {
		s.t.Fatal(err)
	}
	c.auth.secret = []byte("a secret that stays the same in tests")
	s.http = c.Handler()
}

func (s *stage) exec(w []string) string {
	switch w[0] {
	case "ring":
		s.putRing(w[1], parsePairs(w[2:]))
	case "partition":
		s.putPartition(parsePairs(w[1:]))
	case "owner":
		s.putOwner(w[1], parsePairs(w[2:]))
	case "form":
		return s.showForm(w[1])
	case "press":
		return s.press(parsePairs(w[1:]))
	case "show":
		return s.show(w[1])
	case "wait":
		d, err := time.ParseDuration(w[1])
		if err != nil {
			return err.Error()
		}
		s.now = s.now.Add(d)
	case "changes-off":
		s.cfg.TokenFile = ""
		s.open()
	case "downscaler":
		s.cfg.Downscaler, s.cfg.DownscaleWithoutCredential = s.down, w[1] == "open"
		s.down.store = s.store
		s.open()
	case "audit-broken":
		s.cfg.AuditFile = filepath.Join(s.cfg.TokenFile, "below", "a", "file")
		s.open()
	case "audit":
		return s.showAudit()
	case "GET", "POST", "DELETE", "PUT":
		return s.request(w)
	default:
		return "unknown command " + w[0]
	}
	return ""
}

type pairs map[string]string

func parsePairs(w []string) pairs {
	out := pairs{}
	for _, s := range w {
		k, v, _ := strings.Cut(s, "=")
		out[k] = v
	}
	return out
}

func (p pairs) ago(s *stage, key string) int64 {
	if p[key] == "" {
		return s.now.Unix()
	}
	d, err := time.ParseDuration(p[key])
	if err != nil {
		s.t.Fatal(err)
	}
	return s.now.Add(-d).Unix()
}

func (s *stage) putRing(key string, p pairs) {
	state, _ := ring.ParseState(p["state"])
	var tokens []uint32
	if err := json.Unmarshal([]byte("["+p["tokens"]+"]"), &tokens); err != nil {
		s.t.Fatal(err)
	}
	s.editRing(key, func(d *ring.Desc) {
		d.Instances[p["id"]] = ring.Instance{ID: p["id"], Addr: p["id"] + ":9095", Zone: p["zone"], State: state, Tokens: tokens,
			Timestamp: p.ago(s, "beat"), RegisteredTimestamp: p.ago(s, "since")}
	})
}

func (s *stage) editRing(key string, f func(*ring.Desc)) {
	err := membership.Rings(s.store).CAS(context.Background(), key, func(d *ring.Desc) (*ring.Desc, bool, error) {
		if d == nil {
			d = ring.NewDesc()
		}
		f(d)
		return d, true, nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *stage) editPartitions(f func(*partition.Desc)) {
	err := membership.PartitionRings(s.store).CAS(context.Background(), "collectors/livestore-partitions", func(d *partition.Desc) (*partition.Desc, bool, error) {
		if d == nil {
			d = partition.NewDesc()
		}
		f(d)
		return d, true, nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *stage) putPartition(p pairs) {
	state, _ := partition.ParseState(p["state"])
	id, err := parsePartition(p["id"])
	if err != nil {
		s.t.Fatal(err)
	}
	s.editPartitions(func(d *partition.Desc) {
		d.Partitions[id] = partition.Partition{ID: id, State: state, StateTimestamp: p.ago(s, "since"), Tokens: []uint32{uint32(id)*1000 + 1, uint32(id)*1000 + 2},
			StateChangeLocked: p["locked"] == "true", StateChangeLockedTimestamp: p.ago(s, "since")}
	})
}

func (s *stage) putOwner(name string, p pairs) {
	id, err := parsePartition(p["of"])
	if err != nil {
		s.t.Fatal(err)
	}
	s.editPartitions(func(d *partition.Desc) {
		d.Owners[name] = partition.Owner{OwnedPartition: id, State: partition.OwnerActive, UpdatedTimestamp: p.ago(s, "since")}
	})
}

// show prints the stored ring with its tombstones.
func (s *stage) show(key string) string {
	var b strings.Builder
	if key == "partitions" {
		d, err := membership.PartitionRings(s.store).Get(context.Background(), "collectors/livestore-partitions")
		if err != nil || d == nil {
			return fmt.Sprint("nothing ", err)
		}
		for _, id := range slices.Sorted(maps.Keys(d.Partitions)) {
			fmt.Fprintf(&b, "%d %s\n", id, describePartition(d.Partitions[id]))
		}
		for _, o := range slices.Sorted(maps.Keys(d.Owners)) {
			fmt.Fprintf(&b, "%s owns %d, %s\n", o, d.Owners[o].OwnedPartition, d.Owners[o].State)
		}
		return b.String()
	}
	d, err := membership.Rings(s.store).Get(context.Background(), key)
	if err != nil || d == nil {
		return fmt.Sprint("nothing ", err)
	}
	for _, id := range slices.Sorted(maps.Keys(d.Instances)) {
		fmt.Fprintf(&b, "%s %s\n", id, describeInstance(d.Instances[id]))
	}
	return b.String()
}

func describeInstance(i ring.Instance) string {
	return fmt.Sprintf("%s zone=%q heartbeat=%s tokens=%d", i.State, i.Zone, stamp(i.Timestamp), len(i.Tokens))
}

func describePartition(p partition.Partition) string {
	s := fmt.Sprintf("%s since %s", p.State.ShortName(), stamp(p.StateTimestamp))
	if p.StateChangeLocked {
		s += ", locked since " + stamp(p.StateChangeLockedTimestamp)
	}
	return s
}

func stamp(seconds int64) string { return time.Unix(seconds, 0).UTC().Format(time.TimeOnly) }

func (s *stage) showAudit() string {
	raw, err := os.ReadFile(s.audit)
	if err != nil {
		return "no audit file"
	}
	var b strings.Builder
	for line := range strings.SplitSeq(strings.TrimSpace(string(raw)), "\n") {
		var a ringapi.Audit
		if err := json.Unmarshal([]byte(line), &a); err != nil {
			return err.Error()
		}
		fmt.Fprintf(&b, "%s %s %s %s %q: %s -> %s %s\n", a.Time.Format(time.TimeOnly), a.Actor, a.Action, a.Subject, a.Reason, a.Before, a.After, a.Error)
	}
	return b.String()
}

// request sends METHOD PATH and key=value fields. Special fields: bearer, csrf (valid, old, none), site, accept, json.
func (s *stage) request(w []string) string {
	p := parsePairs(w[2:])
	special := map[string]bool{"bearer": true, "csrf": true, "site": true, "accept": true, "json": true}
	form := url.Values{}
	for k, v := range p {
		if !special[k] {
			form.Set(k, v)
		}
	}
	path, _, _ := strings.Cut(w[1], "?")
	switch p["csrf"] {
	case "valid":
		form.Set("csrf", s.sign(path, s.now))
	case "old":
		form.Set("csrf", s.sign(path, s.now.Add(-2*time.Hour)))
	case "other":
		form.Set("csrf", s.sign("/another/page", s.now))
	}
	body, contentType := form.Encode(), "application/x-www-form-urlencoded"
	if strings.HasPrefix(w[1], ringapi.Prefix) {
		body, contentType = p["json"], "application/json"
	}
	req := httptest.NewRequest(w[0], w[1], strings.NewReader(body))
	if w[0] == http.MethodPost {
		req.Header.Set("Content-Type", contentType)
	}
	req.RemoteAddr = "10.0.0.7:5555"
	if p["bearer"] != "" {
		req.Header.Set("Authorization", "Bearer "+p["bearer"])
	}
	if p["site"] != "" {
		req.Header.Set("Sec-Fetch-Site", p["site"])
	}
	req.Header.Set("Accept", p["accept"])
	rec := httptest.NewRecorder()
	s.http.ServeHTTP(rec, req)
	return strings.ReplaceAll(describe(rec), filepath.Dir(s.audit), "DIR")
}

func (s *stage) sign(path string, now time.Time) string {
	g := authorizer{secret: []byte("a secret that stays the same in tests")}
	return g.sign(path, now)
}

func describe(rec *httptest.ResponseRecorder) string {
	out := fmt.Sprintf("%d", rec.Code)
	if l := rec.Header().Get("Location"); l != "" {
		out += " Location: " + l
	}
	if rec.Body.Len() > 0 {
		out += " " + rec.Header().Get("Content-Type")
	}
	if !strings.HasPrefix(rec.Header().Get("Content-Type"), "text/html") && rec.Body.Len() > 0 {
		out += "\n" + rec.Body.String()
	}
	return out
}

// fakeDownscaler owns partition 1.
type fakeDownscaler struct {
	store    *memkv.Store
	prepared bool
}

func (f *fakeDownscaler) Key() string             { return "collectors/livestore-partitions" }
func (f *fakeDownscaler) DownscalePrepared() bool { return f.prepared }

func (f *fakeDownscaler) Current() (partition.Partition, bool) {
	d, err := membership.PartitionRings(f.store).Get(context.Background(), f.Key())
	if err != nil || d == nil {
		return partition.Partition{}, false
	}
	p, ok := d.Partitions[1]
	return p, ok
}

func (f *fakeDownscaler) PrepareDownscale(context.Context) error {
	if p, _ := f.Current(); p.State != partition.Inactive {
		return fmt.Errorf("prepare: %w", membership.ErrNotInactive)
	}
	f.prepared = true
	return nil
}

func (f *fakeDownscaler) CancelDownscale(context.Context) error {
	f.prepared = false
	return nil
}
