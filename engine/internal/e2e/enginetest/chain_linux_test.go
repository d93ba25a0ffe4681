package enginetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// chain is a cluster on S3 in which each link from the sender to the query can be broken, with a client that keeps
// writing and reading. The client knows only the responses that it gets, and the blocks that arrive in the bucket.
type chain struct {
	*cluster
	operator *operator
	disks    []string

	mu           sync.Mutex
	denied       func(user string, r *http.Request) bool // may be nil
	lastBlock    map[string]time.Time                    // by the user of the bucket
	write, query error                                   // of the latest requests
}

const (
	senderToken = "token-of-the-sender"
	readerToken = "token-of-the-reader"
	readerOnly  = "- {token: " + readerToken + ", access: [read]}\n"
	bothTokens  = readerOnly + "- {token: " + senderToken + ", access: [write]}\n"
	// roomyDisk is so large that no forecast sees it fill. It takes only the memory of its files.
	roomyDisk = 1 << 40
)

func startChain(t *testing.T) *chain {
	c := &chain{cluster: newCluster(t), lastBlock: map[string]time.Time{}}
	c.setFile("tokens.yaml", bothTokens)
	c.setFile("overrides.yaml", "overrides: {}")
	c.edit("{blocklist_poll: 1s}}", fmt.Sprintf("{blocklist_poll: 1s, backend: s3, s3: {endpoint: %q, bucket: traces, "+
		"access_key: ingester, secret_key: s, region: us-east-1, insecure: true, forcepathstyle: true}}}\n"+
		"tenants: {token_file: %q}", c.serveBucket(), filepath.Join(c.dir, "tokens.yaml")),
		"overrides: {", "overrides: {per_tenant_override_period: 1s, ",
		"ingester:\n", "ingester:\n  complete_block_timeout: 15s\n",
		"backend_worker: {", "backend_worker: {compaction: {compaction_cycle: 1s, compaction_settle: 1s, "+
			"compacted_block_retention: 1s}, ")
	for _, zone := range []string{"a", "b", "c"} {
		c.disks = append(c.disks, smallDisk(t, roomyDisk))
		c.add("ingester", "ingester-"+zone, zone, "--data.dir", c.disks[len(c.disks)-1])
	}
	c.edit("access_key: ingester", "access_key: worker")
	c.add("backend-worker", "worker", "c")
	c.edit("access_key: worker", "access_key: front")
	front := c.add("distributor,querier,query-frontend", "front", "c").ready()
	c.operator = newOperator(t, front)
	startAlerts(t, c.nodes)
	c.repeat(time.Second/2, &c.write, func() error { return c.export(senderToken) })
	c.repeat(time.Second, &c.query, c.search)
	c.repeat(20*time.Second, new(error), func() error { return c.export("") })
	return c
}

func (c *chain) setFile(name, text string) { replaceFile(c.t, filepath.Join(c.dir, name), text) }

var (
	bucketUser  = regexp.MustCompile(`Credential=(\w+)`)
	blockObject = regexp.MustCompile(`^/traces/` + byRing + `/[0-9a-f-]{36}/`)
)

func listObjects(r *http.Request) bool { return r.URL.Query().Has("list-type") }

func putBlock(r *http.Request) bool {
	return r.Method == http.MethodPut && blockObject.MatchString(r.URL.Path)
}

func getBlock(r *http.Request) bool {
	return r.Method == http.MethodGet && blockObject.MatchString(r.URL.Path)
}

// serveBucket starts an S3 server, and returns its address.
func (c *chain) serveBucket() string {
	backend := s3mem.New()
	if err := backend.CreateBucket("traces"); err != nil {
		c.t.Fatal(err)
	}
	store := gofakes3.New(backend, gofakes3.WithLogger(gofakes3.DiscardLog())).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user := bucketUser.FindStringSubmatch(r.Header.Get("Authorization"))[1]
		c.mu.Lock()
		denied := c.denied != nil && c.denied(user, r)
		if !denied && putBlock(r) && strings.HasSuffix(r.URL.Path, "/meta.tempod.json") {
			c.lastBlock[user] = time.Now()
		}
		c.mu.Unlock()
		if denied {
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
			return
		}
		store.ServeHTTP(w, r)
	}))
	c.t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// repeat makes a request periodically until the test ends, and keeps its latest outcome.
func (c *chain) repeat(period time.Duration, outcome *error, request func() error) {
	var running sync.WaitGroup
	c.t.Cleanup(running.Wait)
	running.Go(func() {
		tick := time.NewTicker(period)
		defer tick.Stop()
		for c.t.Context().Err() == nil {
			running.Go(func() { // like real clients, it does not wait for a slow request
				err := request()
				c.mu.Lock()
				defer c.mu.Unlock()
				*outcome = err
			})
			select {
			case <-tick.C:
			case <-c.t.Context().Done():
			}
		}
	})
}

func (c *chain) call(method, target, token, body string) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "X-Scope-Orgid": {byRing}}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", resp.Status, text)
	}
	return err
}

func (c *chain) export(token string) error {
	return c.call(http.MethodPost, "http://"+c.node("front").addr("otlp-http")+"/v1/traces", token, fmt.Sprintf(
		`{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"%032x","spanId":"%016[1]x","name":"work",`+
			`"startTimeUnixNano":"%d","endTimeUnixNano":"%[2]d"}]}]}]}`, rand.Uint64(), time.Now().UnixNano()))
}

// search needs every block, and differs each time so that no cache has its result.
func (c *chain) search() error {
	now := time.Now().Unix()
	return c.call(http.MethodGet, fmt.Sprintf("%s/api/search?start=%d&end=%d&q=%s", c.node("front").http(), now-3600,
		now+60, url.QueryEscape(fmt.Sprintf(`{name=~".*%d.*"}`, now))), readerToken, "")
}

// measure returns which of writes, queries, uploads and merges fail. Uploads need writes and merges need uploads, so
// only the first of those three counts.
func (c *chain) measure() (fails string, why error) {
	const longestPause = 45 * time.Second // between blocks, which are cut every three seconds
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.query != nil {
		fails = "queries"
	}
	switch {
	case c.write != nil:
		fails = "writes " + fails
	case time.Since(c.lastBlock["ingester"]) > longestPause:
		fails += " uploads"
	case time.Since(c.lastBlock["worker"]) > longestPause:
		fails += " merges"
	}
	return strings.TrimSpace(fails), errors.Join(c.write, c.query)
}

func (c *chain) revokeToken() func() {
	c.setFile("tokens.yaml", readerOnly)
	return func() { c.setFile("tokens.yaml", bothTokens) }
}

func (c *chain) lowerRateLimit() func() {
	c.setFile("overrides.yaml", "overrides: {"+byRing+": {ingestion: {rate_limit_bytes: 1, burst_size_bytes: 200}}}")
	return func() { c.setFile("overrides.yaml", "overrides: {}") }
}

// blockGRPC puts a firewall before the gRPC ports of some nodes. Their heartbeats and their readiness stay intact.
func blockGRPC(names ...string) func(*chain) func() {
	return func(c *chain) func() {
		for _, name := range names {
			_, port, _ := net.SplitHostPort(c.node(name).addr("grpc"))
			nft(c.t, "table inet grpc { chain in { type filter hook input priority 0; "+
				"tcp dport %s reject with tcp reset; }; }", port)
		}
		return func() { nft(c.t, "delete table inet grpc") }
	}
}

// deny makes the bucket refuse some requests of one user, or of all users for "".
func deny(user string, requests func(*http.Request) bool) func(*chain) func() {
	return func(c *chain) func() {
		set := func(denied func(string, *http.Request) bool) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.denied = denied
		}
		set(func(from string, r *http.Request) bool { return (user == "" || from == user) && requests(r) })
		return func() { set(nil) }
	}
}

// fillDisks shrinks the disks of two ingesters, and fills the rest.
func (c *chain) fillDisks() func() {
	const small = 64 << 20
	resize := func(dir string, bytes int) {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, fmt.Sprint("size=", bytes)); err != nil {
			c.t.Fatal(err)
		}
	}
	for _, dir := range c.disks[:2] {
		resize(dir, small)
		if err := os.WriteFile(filepath.Join(dir, "other"), make([]byte, small), 0o600); !errors.Is(err, syscall.ENOSPC) {
			c.t.Fatalf("got %v, want a full disk", err)
		}
	}
	return func() {
		for _, dir := range c.disks[:2] {
			resize(dir, roomyDisk)
		}
	}
}
