package peer

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// partial is the error of a store that kept some traces.
type partial struct{ live, large []trace.ID }

func (partial) Error() string                    { return "over a limit" }
func (p partial) LiveTracesExceeded() []trace.ID { return p.live }
func (p partial) TraceTooLarge() []trace.ID      { return p.large }

// The refused traces are the same for a replica in this process and on another node.
func TestRefusedTracesTravel(t *testing.T) {
	err := partial{large: []trace.ID{{1}, {2}}}
	for i := range MaxRefused - 2 {
		err.live = append(err.live, trace.ID{3, byte(i), byte(i >> 8)})
	}
	k := &replicaStub{err: PushError(fmt.Errorf("push: %w", err))}
	c, addr := serve(t, map[Role]Replica{RoleIngester: k}, nil)
	for where, got := range map[string]error{"network": c.Push(t.Context(), addr, RoleIngester, "a", []byte("x"),
		time.Now(), nil), "process": k.err} {
		refused := RefusedTraces(got)
		if status.Code(got) != codes.ResourceExhausted || len(refused) != MaxRefused || !strings.Contains(got.Error(), "over a limit") {
			t.Fatalf("%s: %d traces, %.200v", where, len(refused), got)
		}
		for _, id := range err.large {
			if refused[id] != TraceTooLarge {
				t.Errorf("%s: %s: %q", where, id, refused[id])
			}
		}
		for _, id := range err.live {
			if refused[id] != LiveTracesExceeded {
				t.Fatalf("%s: %s: %q", where, id, refused[id])
			}
		}
	}
}

func TestOtherErrorsRefuseNoTraces(t *testing.T) {
	reasoned := func(reason, text string) error {
		st, err := status.New(codes.ResourceExhausted, "x").WithDetails(&errdetails.QuotaFailure{Violations: []*errdetails.QuotaFailure_Violation{{Subject: reason, Description: text}}})
		if err != nil {
			t.Fatal(err)
		}
		return st.Err()
	}
	quota := func(text string) error { return reasoned("s", text) }
	for name, err := range map[string]error{"none": nil, "plain": errors.New("x"), "status": status.Error(codes.ResourceExhausted, "full"),
		"not hex": quota("zz"), "cut": quota("0102"), "empty": quota(""), "no reason": reasoned("", strings.Repeat("01", 16)), "long": quota(strings.Repeat("00", 16*(MaxRefused+1)))} {
		if got := RefusedTraces(err); got != nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// The refused traces that another node reports are bounded, and their ids complete.
func FuzzRefused(f *testing.F) {
	f.Add("trace_too_large", strings.Repeat("01", 16))
	f.Add("", "zz")
	f.Add("x", strings.Repeat("00", 16*(MaxRefused+1)))
	f.Fuzz(func(t *testing.T, reason, ids string) {
		st, err := status.New(codes.ResourceExhausted, "x").WithDetails(&errdetails.QuotaFailure{Violations: []*errdetails.QuotaFailure_Violation{{Subject: reason, Description: ids}}})
		if err != nil {
			return // not text
		}
		if got := RefusedTraces(st.Err()); len(got) > MaxRefused || len(got)*32 > len(ids) {
			t.Fatalf("%d traces of %d bytes", len(got), len(ids))
		}
		for _, why := range RefusedTraces(st.Err()) {
			if why == "" {
				t.Fatal("a trace is refused for nothing")
			}
		}
	})
}
