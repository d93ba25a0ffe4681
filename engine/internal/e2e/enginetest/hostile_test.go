package enginetest

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/engine"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/kv/gossipkv"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// ringKeys are the keys into which the fuzz target writes.
var ringKeys = []string{"ring", "distributor", "live-store", "querier", "backend-worker", "metrics-generator"}

// FuzzHostileCluster adds nodes with arbitrary names and ring entries with arbitrary content to a running engine. It then
// writes and reads spans, loads the pages and metrics, and runs the commands of ringctl. All of them must respond, and no
// control character may reach the terminal.
func FuzzHostileCluster(f *testing.F) {
	if testing.Short() {
		f.Skip("runs an engine; not with -short")
	}
	addrs := startEngine(f)
	f.Add("x\xff", "x\xff", "\x1b]52;c;eA==\a", "zone\n", uint64(2))
	if testsize.Long() {
		f.Add("ingester-0", "ingester-0", "10.0.0.1:9095", "a", uint64(1))
		f.Add("a|b", "$(reboot)", "", "\xff", uint64(3))
		f.Add(strings.Repeat("é", 300), strings.Repeat("x", 5000), "[::1]:0", "\u202e", uint64(4))
	}
	f.Fuzz(func(t *testing.T, node, id, addr, zone string, seed uint64) {
		rng := rand.New(rand.NewPCG(seed, 1))
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		seeds := []string{addrs["gossip"]}
		if member, err := joinCluster(ctx, node, seeds); err == nil { // the name may be refused
			defer member()
		}
		for _, p := range hostilePairs(rng, id, addr, zone) {
			_ = (gossip.Dialer{Label: "hostile"}).Send(ctx, seeds[0], p) // may be refused
		}
		span := `{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"0102030405060708090a0b0c0d0e0f10","spanId":"0102030405060708","name":"x"}]}]}]}`
		request(t, http.MethodPost, "http://"+addrs["otlp-http"]+"/v1/traces", span)
		for _, path := range []string{"/metrics", "/ready", "/", "/ingester/ring", "/partition-ring", "/memberlist", "/api/ring/v1/rings", "/status",
			"/api/search?q={}", "/api/search/tags", "/api/traces/0102030405060708090a0b0c0d0e0f10"} {
			request(t, http.MethodGet, "http://"+addrs["http"]+path, "")
		}
		scrape(t, "http://"+addrs["http"]+"/metrics")
		for _, args := range commandLines(t) {
			ringctl(ctx, t, append(strings.Fields(args), "--seeds", seeds[0], "--label", "hostile", "--timeout", "2s"))
		}
	})
}

// joinCluster runs a node with any name until the returned function is called.
func joinCluster(ctx context.Context, name string, seeds []string) (leave func(), err error) {
	cfg := gossip.DefaultConfig()
	cfg.NodeName, cfg.RandomizeNodeName, cfg.ClusterLabel, cfg.JoinMembers = name, false, "hostile", seeds
	cfg.BindAddr, cfg.BindPort, cfg.LeaveTimeout, cfg.BroadcastTimeoutForLocalUpdates = []string{"127.0.0.1"}, 0, time.Second, time.Second
	c, err := gossip.Open(cfg, gossipkv.Codecs(), slog.New(slog.DiscardHandler), nil)
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.Run(running) //nolint:errcheck // the cluster may refuse it
	}()
	select {
	case <-c.Joined():
	case <-done:
	}
	return func() { stop(); <-done; c.Close() }, nil
}

// scrape reads metrics as Prometheus does.
func scrape(t *testing.T, url string) {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	if families, err := parser.TextToMetricFamilies(resp.Body); err != nil || len(families) < 50 {
		t.Errorf("%d metrics, %v", len(families), err)
	}
}

// commandArgs has the arguments of every command of ringctl that reads a cluster, by the name of its help file. An empty
// entry is a command that reads none, or needs a terminal.
var commandArgs = map[string]string{
	"ringctl": "", "ringctl-completion": "", "ringctl-context": "", "ringctl-context-list": "", "ringctl-context-remove": "", "ringctl-context-set": "",
	"ringctl-context-use": "", "ringctl-explain": "", "ringctl-history": "", "ringctl-history-replay": "", "ringctl-history-show": "", "ringctl-man": "",
	"ringctl-connecting": "", "ringctl-output": "", "ringctl-settings": "", "ringctl-tls": "", // topics of the help
	"ringctl-partition": "", "ringctl-partition-owner": "", "ringctl-plan": "", "ringctl-plan-apply": "", "ringctl-plan-undo": "", "ringctl-top": "", "ringctl-version": "",

	"ringctl-explain-finding": "",
	"ringctl-exit-codes":      "",
	"ringctl-processes":       "processes -o wide",
	"ringctl-can-stop":        "can-stop tempod-0", "ringctl-doctor": "doctor --repair", "ringctl-explain-member": "explain member ingester tempod-0",
	"ringctl-explain-partition": "explain partition 0", "ringctl-explain-quorum": "explain quorum ingester", "ringctl-forget": "forget ingester --state unhealthy --dry-run",
	"ringctl-generators": "generators", "ringctl-history-record": "history record " + os.DevNull + " --observe --for 1ms", "ringctl-lookup": "lookup 0102030405060708090a0b0c0d0e0f10",
	"ringctl-members": "members ingester -o wide", "ringctl-partition-activate": "partition activate 0 --dry-run", "ringctl-partition-deactivate": "partition deactivate 0 --dry-run",
	"ringctl-partition-drain": "partition drain 0 --dry-run", "ringctl-partition-lock": "partition lock 0 --dry-run", "ringctl-partition-owner-remove": "partition owner remove tempod-0 --dry-run",
	"ringctl-partition-remove": "partition remove 0 --dry-run", "ringctl-partition-unlock": "partition unlock 0 --dry-run", "ringctl-partitions": "partitions --owners",
	"ringctl-plan-create": "plan create forget ingester tempod-0 --file " + os.DevNull,
	"ringctl-replicas":    "replicas", "ringctl-rollout": "rollout ingester",
	"ringctl-serve": "serve --listen 127.0.0.1:0", "ringctl-simulate": "simulate ingester --add 1 --loads", "ringctl-status": "status --all-views", "ringctl-views": "views",
	"ringctl-wait": "wait --for=healthy --max 1ms", "ringctl-watch": "watch --observe --for 1ms",

	"ringctl-guard": "", // runs only in a pod

	// These need Kubernetes.
	"ringctl-guard-can-uninstall": "", "ringctl-guard-pause": "", "ringctl-guard-preview": "", "ringctl-guard-resume": "",

	"ringctl-tenants": "tenants --window 1s", "ringctl-traces-map": "traces map", "ringctl-traces-why": "traces why",

	"ringctl-drain": "drain tempod-0 --dry-run", "ringctl-rebalance": "rebalance --dry-run",
	"ringctl-traces": "", "ringctl-traces-search": "traces search", "ringctl-traces-get": "traces get 0102030405060708090a0b0c0d0e0f10",
	"ringctl-traces-export": "traces export {}", "ringctl-traces-import": "traces import " + os.DevNull,
	"ringctl-traces-delete": "traces delete {} --dry-run", "ringctl-traces-deletions": "traces deletions",
	"ringctl-traces-losses": "traces losses", "ringctl-traces-accept-loss": "traces accept-loss absent --reason test",
	"ringctl-traces-compare": "traces compare {status=error}", "ringctl-traces-metrics": "traces metrics {}|rate()",
	"ringctl-traces-services": "traces services", "ringctl-traces-tags": "traces tags",
	"ringctl-queries": "queries --recent", "ringctl-queries-cancel": "queries cancel 0123456789ab",
	"ringctl-queries-block": "queries block", "ringctl-tenants-limit": "tenants limit single-tenant",
	"ringctl-traces-size": "traces size",
	"ringctl-traces-diff": "traces diff 1 2", "ringctl-traces-stats": "traces stats 1",
	"ringctl-traces-pin": "traces pin 1", "ringctl-traces-unpin": "traces unpin 1", "ringctl-traces-pins": "traces pins",
}

// commandLines returns the lines of commandArgs, and fails the test if a command is missing there.
func commandLines(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("../../../../cmd/ringctl/command/testdata/help/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no help files: %v", err)
	}
	var lines []string
	for _, f := range files {
		name := strings.TrimSuffix(filepath.Base(f), ".txt")
		args, known := commandArgs[name]
		if !known {
			t.Errorf("commandArgs has no entry for %s", name)
		}
		if args != "" {
			lines = append(lines, args)
		}
	}
	return lines
}

// startEngine runs an engine until the end of the test and returns its addresses.
func startEngine(f *testing.F) map[string]string {
	cfg := engine.Default(engine.TargetAll, f.TempDir())
	cfg.Instance.ID = "tempod-0"
	cfg.Server.HTTPPort, cfg.Server.GRPCPort, cfg.Memberlist.BindPort = 0, 0, 0
	cfg.Memberlist.ClusterLabel, cfg.Memberlist.AdvertiseAddr = "hostile", "127.0.0.1"
	cfg.Distributor.Receivers.OTLP.Protocols.GRPC.Endpoint, cfg.Distributor.Receivers.OTLP.Protocols.HTTP.Endpoint = "127.0.0.1:0", "127.0.0.1:0"
	ctx, cancel := context.WithCancel(context.Background())
	e, err := engine.Open(ctx, cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		f.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- e.Run(ctx) }()
	f.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			f.Error(err)
		}
	})
	addrs := map[string]string{}
	for field := range strings.FieldsSeq(e.ReadyLine()) {
		if name, value, ok := strings.Cut(field, "="); ok {
			addrs[name] = value
		}
	}
	return addrs
}

func hostilePairs(rng *rand.Rand, id, addr, zone string) []wire.Pair {
	times := []int64{0, -1, math.MaxInt64, math.MinInt64, time.Now().Unix(), time.Now().Unix() + 300, time.Now().Unix() + 7200}
	at := func() int64 { return times[rng.IntN(len(times))] }
	var pairs []wire.Pair
	for _, key := range ringKeys {
		d := ring.NewDesc()
		d.Instances[id] = ring.Instance{ID: id, Addr: addr, Zone: zone, State: ring.State(rng.Int32N(8) - 1), Timestamp: at(),
			RegisteredTimestamp: at(), ReadOnly: rng.IntN(2) == 0, ReadOnlyUpdatedTimestamp: at(), Tokens: ring.RandomTokens(rng.IntN(20), nil, rng)}
		pairs = append(pairs, wire.Pair{Key: "collectors/" + key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
	}
	p := partition.NewDesc()
	n := rng.Int32() - math.MaxInt32/2
	p.Partitions[n] = partition.Partition{ID: n, State: partition.State(rng.Int32N(7) - 1), StateTimestamp: at(), StateChangeLockedTimestamp: at()}
	p.Owners[id] = partition.Owner{OwnedPartition: n, State: partition.OwnerActive, UpdatedTimestamp: at()}
	return append(pairs,
		wire.Pair{Key: "collectors/livestore-partitions", Codec: partition.Codec, Value: partition.EncodeValue(p)},
		wire.Pair{Key: id, Codec: ring.Codec, Value: []byte(addr)},
		wire.Pair{Key: "collectors/ring", Codec: partition.Codec, Value: partition.EncodeValue(p), Deleted: true,
			UpdateTimeMillis: at()})
}

// request fails the test if there is no response, or an internal error.
func request(t *testing.T, method, url, body string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode == http.StatusInternalServerError {
		t.Errorf("%s %s: status %d, %v: %.500s", method, url, resp.StatusCode, err, text)
	}
}

// commandTime ends commands that run until they are interrupted.
const commandTime = 3 * time.Second

// ringctl fails the test if the output contains control characters. Any exit code is right.
func ringctl(ctx context.Context, t *testing.T, args []string) {
	t.Helper()
	var out bytes.Buffer
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	env := map[string]string{"HOME": t.TempDir()} // for the audit file
	command.Run(ctx, command.Env{
		Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now,
		Getenv: func(name string) string { return env[name] },
	})
	if i := strings.IndexFunc(out.String(), func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' || r == 0x7f || r == 0x202e }); i >= 0 {
		t.Errorf("ringctl %q prints a control character: %q", args, out.String()[max(0, i-50):min(out.Len(), i+50)])
	}
}
