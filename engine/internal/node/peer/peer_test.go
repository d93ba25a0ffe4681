package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/engine/internal/support/budget"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// replicaStub records what it receives and returns a fixed response.
type replicaStub struct {
	Replica // for the methods that the tests do not call

	tenant   string
	otlp     []byte
	request  *query.Request
	response *query.Response
	err      error
}

func (r *replicaStub) Push(_ context.Context, tenantID string, otlp []byte, _ time.Time, _ *query.Placement) error {
	r.tenant, r.otlp = tenantID, otlp
	return r.err
}

func (r *replicaStub) Query(_ context.Context, q *query.Request) (*query.Response, error) {
	r.request = q
	return r.response, r.err
}

func (r *replicaStub) Digest(context.Context, *peerpb.DigestRequest) (*peerpb.DigestResponse, error) {
	return nil, r.err
}

type querierStub struct {
	job      *query.Job
	response *query.Response
}

func (q *querierStub) RunJob(_ context.Context, job *query.Job) (*query.Response, error) {
	q.job = job
	return q.response, nil
}

// serve starts a node on loopback and returns a client of another process.
func serve(t *testing.T, replicas map[Role]Replica, querier Querier) (c *Client, addr string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	there := NewClient(Config{})
	there.Serve(Components{Addr: l.Addr().String(), Replicas: replicas, Querier: querier})
	srv := grpc.NewServer(ServerOptions()...)
	Register(srv, there)
	done := make(chan error, 1)
	go func() { done <- srv.Serve(l) }()
	c = NewClient(Config{})
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		srv.Stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return c, l.Addr().String()
}

func TestSplitIsTheSameOnBothNodes(t *testing.T) {
	q := &query.Request{Tenant: "t", Search: &search.Request{Query: "{}", Tenant: "t"}, Split: &query.Split{
		Step: query.EvaluateHosted, Share: []ring.TokenRange{{First: 1, Last: 2}}, Hosted: []trace.ID{{1}, {2}},
		Ceded: []trace.ID{{3}}, Parts: []byte("spans")}}
	for _, report := range []*query.SplitReport{nil, {},
		{Strays: []trace.ID{{4}, {5}}, Parts: []query.TracePart{{ID: trace.ID{6}, OTLP: []byte("part")}}}} {
		replica := &replicaStub{response: &query.Response{Search: &search.Result{}, Split: report}}
		c, addr := serve(t, map[Role]Replica{RoleLiveStore: replica}, nil)
		got, err := c.Query(t.Context(), addr, RoleLiveStore, q)
		if err != nil || !reflect.DeepEqual(got.Split, report) {
			t.Errorf("got %+v and %v, want the report %+v", got, err, report)
		}
		if !reflect.DeepEqual(replica.request.Split, q.Split) {
			t.Errorf("the replica got %+v, want %+v", replica.request.Split, q.Split)
		}
	}
}

func TestRequestsAndResponsesAreTheSameOnBothNodes(t *testing.T) {
	for name, q := range requests() {
		t.Run(name, func(t *testing.T) {
			want := response(q)
			replica, querier := &replicaStub{response: response(q)}, &querierStub{response: response(q)}
			c, addr := serve(t, map[Role]Replica{RoleIngester: replica}, querier)
			got, err := c.Query(t.Context(), addr, RoleIngester, q)
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%v\n got %+v\nwant %+v", err, got, want)
			}
			if !reflect.DeepEqual(replica.request, q) {
				t.Errorf("received %+v, want %+v", replica.request, q)
			}
			job := &query.Job{Request: *q, Recent: true, Blocks: []string{"b3"}, Summaries: []string{"s"}}
			if got, err = c.RunJob(t.Context(), addr, job); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%v\n got %+v\nwant %+v", err, got, want)
			}
			if !reflect.DeepEqual(querier.job, job) {
				t.Errorf("received %+v, want %+v", querier.job, job)
			}
		})
	}
}

// A node of an older release must not evaluate what it does not understand.
func TestRequestsOfNewerReleasesAreRefused(t *testing.T) {
	replica, querier := &replicaStub{}, &querierStub{}
	c, addr := serve(t, map[Role]Replica{RoleIngester: replica}, querier)
	cc, err := c.dial(addr)
	if err != nil {
		t.Fatal(err)
	}
	req := encodeRequest(requests()["metrics"], RoleIngester)
	req.Version = protocolVersion + 1
	_, queryErr := peerpb.NewReplicaClient(cc).Query(t.Context(), req)
	_, jobErr := peerpb.NewQuerierClient(cc).RunJob(t.Context(), &peerpb.JobRequest{Request: req})
	_, pushErr := peerpb.NewReplicaClient(cc).Push(t.Context(),
		&peerpb.PushRequest{Role: RoleIngester, Version: protocolVersion + 1})
	for _, err := range []error{queryErr, jobErr, pushErr} {
		if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "needs protocol version 3, this node supports 2") {
			t.Errorf("%v", err)
		}
	}
	if replica.request != nil || querier.job != nil || replica.otlp != nil {
		t.Error("the request was evaluated")
	}
}

func TestPush(t *testing.T) {
	r := &replicaStub{}
	c, addr := serve(t, map[Role]Replica{RoleLiveStore: r}, nil)
	if err := c.Push(t.Context(), addr, RoleLiveStore, "team-a", []byte("spans"), time.Now(), nil); err != nil ||
		r.tenant != "team-a" || string(r.otlp) != "spans" {
		t.Errorf("%v, %q %q", err, r.tenant, r.otlp)
	}
}

// storeFullError is the error of a store without room.
type storeFullError struct{}

func (storeFullError) Error() string          { return "no room" }
func (storeFullError) RetryIn() time.Duration { return 3 * time.Second }

func TestErrorsKeepTheirCodes(t *testing.T) {
	for _, tt := range []struct {
		err  error
		code codes.Code
		says string
	}{
		{PushError(fmt.Errorf("push: %w", storeFullError{})), codes.ResourceExhausted, "no room"},
		{PushError(fmt.Errorf("wal: %w", syscall.ENOSPC)), codes.ResourceExhausted, "free some space"},
		{PushError(context.DeadlineExceeded), codes.DeadlineExceeded, ""},
		{PushError(errors.New("disk on fire")), codes.Unavailable, "on fire"},
		{PushError(status.Error(codes.FailedPrecondition, "left")), codes.FailedPrecondition, "left"},
	} {
		c, addr := serve(t, map[Role]Replica{RoleIngester: &replicaStub{err: tt.err}}, nil)
		err := c.Push(t.Context(), addr, RoleIngester, "x", nil, time.Now(), nil)
		if status.Code(err) != tt.code || !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%v came back as %v", tt.err, err)
		}
		if tt.code == codes.ResourceExhausted && tt.says == "no room" {
			info, ok := status.Convert(err).Details()[0].(*errdetails.RetryInfo)
			if !ok || info.GetRetryDelay().AsDuration() != 3*time.Second {
				t.Errorf("retry info = %v", status.Convert(err).Details())
			}
		}
	}
	if PushError(nil) != nil {
		t.Error("PushError(nil) is an error")
	}
}

// A replica returns the errors of package query without a status.
func TestErrorsOfQueriesGetTheirCodes(t *testing.T) {
	for want, err := range map[codes.Code]error{
		codes.ResourceExhausted: &budget.LimitError{What: "itself"}, codes.Aborted: &budget.BusyError{What: "others"},
	} {
		c, addr := serve(t, map[Role]Replica{RoleIngester: &replicaStub{err: err}}, nil)
		_, got := c.Query(t.Context(), addr, RoleIngester, &query.Request{TraceID: &trace.ID{1}})
		if status.Code(got) != want {
			t.Errorf("%v: got %v, want the code %v", err, got, want)
		}
	}
}

func TestCallsToTheWrongNodeFail(t *testing.T) {
	c, addr := serve(t, map[Role]Replica{RoleIngester: &replicaStub{}}, nil)
	q := query.Request{Search: &search.Request{}}
	if _, err := c.Query(t.Context(), addr, RoleLiveStore, &q); status.Code(err) != codes.Unimplemented || !strings.Contains(err.Error(), "LIVE_STORE") {
		t.Errorf("another role: %v", err)
	}
	if _, err := c.RunJob(t.Context(), addr, &query.Job{Request: q}); status.Code(err) != codes.Unimplemented {
		t.Errorf("no querier: %v", err)
	}
	if _, err := c.Query(t.Context(), addr, RoleIngester, &query.Request{}); status.Code(err) != codes.InvalidArgument {
		t.Errorf("no query: %v", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closed := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := c.Push(t.Context(), closed, RoleIngester, "x", nil, time.Now(), nil); status.Code(err) != codes.Unavailable {
		t.Errorf("closed port: %v", err)
	}
}

func TestCallsToTheOwnAddressStayInTheProcess(t *testing.T) {
	r := &replicaStub{response: &query.Response{}}
	c := NewClient(Config{})
	c.Serve(Components{Addr: "10.0.0.1:9095", Replicas: map[Role]Replica{RoleIngester: r}})
	otlp := []byte("spans")
	if err := c.Push(t.Context(), "10.0.0.1:9095", RoleIngester, "x", otlp, time.Now(), nil); err != nil ||
		&r.otlp[0] != &otlp[0] {
		t.Errorf("%v, copied %v", err, &r.otlp[0] != &otlp[0])
	}
	if !c.Local("10.0.0.1:9095") || c.Local("10.0.0.2:9095") || NewClient(Config{}).Local("") {
		t.Error("Local is wrong")
	}
}

func TestIdleConnectionsAreClosed(t *testing.T) {
	c, addr := serve(t, map[Role]Replica{RoleIngester: &replicaStub{}}, nil)
	push := func() error { return c.Push(t.Context(), addr, RoleIngester, "x", nil, time.Now(), nil) }
	if err := push(); err != nil {
		t.Fatal(err)
	}
	if err := c.CloseIdle(time.Now().Add(-time.Minute)); err != nil || len(c.conns) != 1 {
		t.Errorf("%v, %d connections left of 1 in use", err, len(c.conns))
	}
	if err := c.CloseIdle(time.Now().Add(time.Minute)); err != nil || len(c.conns) != 0 {
		t.Errorf("%v, %d connections left", err, len(c.conns))
	}
	if err := push(); err != nil {
		t.Errorf("after closing: %v", err)
	}
}
