package peer

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
)

// recorder is a replica, a querier and a generator. It keeps the pushes, and returns text that compresses well.
type recorder struct {
	Replica
	mu     sync.Mutex
	pushes [][]byte
	err    error
}

var repetitive = bytes.Repeat([]byte("span"), 25_000)

func (r *recorder) Push(_ context.Context, _ string, otlp []byte, _ time.Time, _ *query.Placement) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pushes = append(r.pushes, otlp)
	return r.err
}

func (r *recorder) take() (pushes [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	pushes, r.pushes = r.pushes, nil
	return pushes
}

func (*recorder) Query(context.Context, *query.Request) (*query.Response, error) {
	split := &query.SplitReport{Parts: []query.TracePart{{OTLP: repetitive}}}
	return &query.Response{Search: &search.Result{}, Split: split}, nil
}

func (r *recorder) RunJob(ctx context.Context, _ *query.Job) (*query.Response, error) {
	return r.Query(ctx, nil)
}

func (*recorder) Digest(context.Context, *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return &peerpb.DigestResponse{}, nil
}

func (*recorder) Keys(context.Context, *peerpb.KeysRequest) (*peerpb.KeysResponse, error) {
	return &peerpb.KeysResponse{}, nil
}

func (*recorder) Spans(context.Context, *peerpb.SpansRequest) (*peerpb.SpansResponse, error) {
	return &peerpb.SpansResponse{Otlp: repetitive}, nil
}

type recordingGenerator struct{ *recorder }

func (g recordingGenerator) Push(ctx context.Context, tenantID string, otlp []byte) error {
	return g.recorder.Push(ctx, tenantID, otlp, time.Time{}, nil)
}

// site is an address at which nodes of several releases run in turn.
type site struct {
	recorder
	node   *Client // of the next start; nil for a default one
	addr   string
	server *grpc.Server
	bytes  atomic.Int64 // in both directions, as the nodes see them
}

// start replaces the node by a new one, and waits until c is connected to it.
func (s *site) start(t *testing.T, c *Client) {
	t.Helper()
	if s.server != nil {
		s.server.GracefulStop()
	} else {
		s.addr = "127.0.0.1:0"
	}
	l, err := net.Listen("tcp", s.addr)
	if err != nil {
		t.Fatal(err)
	}
	node := s.node
	if node == nil {
		node = newTestClient(t, Config{})
	}
	s.addr, s.server = l.Addr().String(), grpc.NewServer(append(ServerOptions(), node.NameZone())...)
	node.Serve(Components{
		Addr: s.addr, Replicas: map[Role]Replica{RoleIngester: &s.recorder, RoleLiveStore: &s.recorder},
		Querier: &s.recorder, Generator: recordingGenerator{&s.recorder},
	})
	Register(s.server, node)
	var wg sync.WaitGroup
	server := s.server
	wg.Go(func() { _ = server.Serve(countingListener{l, &s.bytes}) })
	t.Cleanup(func() { server.Stop(); wg.Wait() })
	cc, err := c.dial(s.addr)
	if err != nil {
		t.Fatal(err)
	}
	for cc.probe(t.Context(), grpc.WaitForReady(true)) != codes.Unimplemented { // it has no health service
		continue
	}
}

// bytesOf returns the bytes of a call, which must succeed.
func (s *site) bytesOf(t *testing.T, call func() error) int {
	t.Helper()
	before := s.bytes.Load()
	if err := call(); err != nil {
		t.Fatal(err)
	}
	return int(s.bytes.Load() - before)
}

type countingListener struct {
	net.Listener
	bytes *atomic.Int64
}

func (l countingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return countingConn{c, l.bytes}, err
}

type countingConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (c countingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.bytes.Add(int64(n))
	return n, err
}

func (c countingConn) Write(p []byte) (int, error) {
	c.bytes.Add(int64(len(p)))
	return c.Conn.Write(p)
}

func withoutTLS() *tls.Config { return nil }

func newTestClient(t *testing.T, cfg Config) *Client {
	cfg.Compression.Memory = 16 << 20
	c := NewClient(cfg)
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// largeCalls returns a call of each method with a twin. Each carries the text repetitive in one direction.
func largeCalls(ctx context.Context, c *Client, addr string) map[string]func() error {
	q := query.Request{Tenant: "t", Search: &search.Request{Query: "{}", Tenant: "t"}}
	check := func(r *query.Response, err error) error {
		if err == nil && !bytes.Equal(r.Split.Parts[0].OTLP, repetitive) {
			return fmt.Errorf("got %d bytes, want the text of the replica", len(r.Split.Parts[0].OTLP))
		}
		return err
	}
	return map[string]func() error{
		"ingester push":    func() error { return c.Push(ctx, addr, RoleIngester, "t", repetitive, time.Now(), nil) },
		"live-store push":  func() error { return c.Push(ctx, addr, RoleLiveStore, "t", repetitive, time.Now(), nil) },
		"ingester query":   func() error { return check(c.Query(ctx, addr, RoleIngester, &q)) },
		"live-store query": func() error { return check(c.Query(ctx, addr, RoleLiveStore, &q)) },
		"generator push":   func() error { return c.PushSpans(ctx, addr, "t", repetitive) },
		"querier job":      func() error { return check(c.RunJob(ctx, addr, &query.Job{Request: q})) },
		"ingester repair": func() error {
			_, err := c.Spans(ctx, addr, &peerpb.SpansRequest{Role: RoleIngester})
			return err
		},
	}
}

func TestCallsAreCompressedUnlessTheirComponentIsExcluded(t *testing.T) {
	for excluded, settings := range map[string]Compression{
		"nothing": {}, "ingester": {PlainIngesters: true}, "live-store": {PlainLiveStores: true},
		"generator": {PlainGenerators: true}, "querier": {PlainQueriers: true},
	} {
		c, s := newTestClient(t, Config{QuerierTLS: withoutTLS, Compression: settings}), new(site)
		s.start(t, c)
		for name, call := range largeCalls(t.Context(), c, s.addr) {
			size, want := s.bytesOf(t, call), !strings.HasPrefix(name, excluded)
			if got := size < len(repetitive)/10; got != want {
				t.Errorf("%s, with %s excluded: got %d bytes, want compression to be %v", name, excluded, size, want)
			}
		}
	}
}

func TestEachPushArrivesOnceThroughRestarts(t *testing.T) {
	const size, pushes = 8000, 250
	common := make([]byte, size) // only a dictionary compresses it
	_, _ = rand.NewChaCha8([32]byte{}).Read(common)
	c, s := newTestClient(t, Config{}), new(site)
	for step := range 3 {
		s.start(t, c)
		last := 0
		for n := range pushes {
			want := fmt.Append(bytes.Clone(common), step, n)
			last = s.bytesOf(t, func() error { return c.Push(t.Context(), s.addr, RoleIngester, "t", want, time.Now(), nil) })
			if got := s.take(); len(got) != 1 || !bytes.Equal(got[0], want) {
				t.Fatalf("step %d, push %d: the replica got %d pushes, want this one once", step, n, len(got))
			}
		}
		if last > size/10 {
			t.Errorf("step %d: got %d bytes for the last push, want it compressed", step, last)
		}
	}
}

func TestAReplicaThatRefusesIsNotCalledAgain(t *testing.T) {
	for _, code := range []codes.Code{codes.Unimplemented, codes.Unavailable} {
		c, s := newTestClient(t, Config{}), new(site)
		s.err = status.Error(code, "refused")
		s.start(t, c)
		err := c.Push(t.Context(), s.addr, RoleIngester, "t", repetitive, time.Now(), nil)
		if calls := len(s.take()); status.Code(err) != code || calls != 1 {
			t.Errorf("got %v after %d calls, want %v after one", err, calls, code)
		}
	}
}

func TestANodeServesPlainCallsAndRefusesMalformedEnvelopes(t *testing.T) {
	s := new(site)
	s.start(t, newTestClient(t, Config{}))
	cc, err := grpc.NewClient("passthrough:///"+s.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer cc.Close()
	r, err := peerpb.NewReconcilerClient(cc).Spans(t.Context(),
		&peerpb.SpansRequest{Role: RoleIngester, ByContent: true})
	if err != nil || !bytes.Equal(r.GetOtlp(), repetitive) {
		t.Errorf("got %d bytes and %v, want the text of the replica", len(r.GetOtlp()), err)
	}
	err = cc.Invoke(t.Context(), "/ringctl.peer.v1.Replica/PushCompressed", wrapperspb.Bytes([]byte{1, 2, 3}),
		new(wrapperspb.BytesValue))
	if calls := len(s.take()); status.Code(err) != codes.Internal || calls != 0 {
		t.Errorf("got %v and %d pushes, want Internal and none", err, calls)
	}
}
