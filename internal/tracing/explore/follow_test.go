package explore_test

import (
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

type brokenAPI struct{ explore.API }

func (brokenAPI) Query(context.Context, string, url.Values) ([]byte, string, error) {
	return nil, "", errors.New("unreachable")
}

func TestFollower(t *testing.T) {
	server := exploretest.Start(t)
	api := server.Client(t, "a")
	f, err := explore.NewFollower(explore.FollowRequest{Query: "{}", Service: "shop", Start: treetest.Start})
	if err != nil {
		t.Fatal(err)
	}
	push := func(id, span uint64, service string, minute time.Duration) {
		at := minute * time.Minute
		server.Push(t, "a", treetest.OTLP(treetest.ID(id), treetest.Span{ID: span, Service: service, From: at, To: at + 1}))
	}
	expect := func(what string, minute time.Duration, want ...string) {
		t.Helper()
		found, err := f.Next(t.Context(), api, treetest.Start.Add(minute*time.Minute))
		if err != nil || found.Partial || len(found.Spans) < len(want) {
			t.Fatalf("%s: got %+v and the error %v, want a complete result with spans", what, found, err)
		}
		var got []string
		for _, s := range found.Traces {
			got = append(got, strings.TrimLeft(s.ID, "0"))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the traces %q, want %q", what, got, want)
		}
	}
	push(1, 1, "shop", 9)
	push(2, 1, "shop", 1)
	push(3, 1, "other", 9)
	expect("the past", 10, "2", "1")
	expect("nothing new", 10)
	push(4, 1, "shop", 6)
	push(1, 2, "shop", 10)
	expect("a late trace, and a further span of a known one", 11, "4")
	push(5, 1, "shop", 12)
	if _, err := f.Next(t.Context(), brokenAPI{}, treetest.Start.Add(30*time.Minute)); err == nil {
		t.Error("got no error from a broken server, want one")
	}
	expect("after an outage", 31, "5")
	push(1, 3, "shop", 32)
	expect("a known trace that continues much later", 33)
}

func TestFollowerReportsTooManyTraces(t *testing.T) {
	server, otlp := exploretest.Start(t), []byte(nil)
	for n := range uint64(5001) {
		at := time.Duration(n) * time.Millisecond
		otlp = append(otlp, treetest.OTLP(treetest.ID(n+1), treetest.Span{ID: 1, From: at, To: at + 1})...)
	}
	server.Push(t, "a", otlp)
	f, _ := explore.NewFollower(explore.FollowRequest{Query: "{}", Start: treetest.Start})
	got, err := f.Next(t.Context(), server.Client(t, "a"), treetest.Start.Add(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	got.KeepLast(1)
	if !got.Partial || got.Traces[0].ID != treetest.ID(5001).String() || len(got.Spans) != 1 {
		t.Errorf("got %+v, want a partial result with the newest trace", got)
	}
}

func TestLinks(t *testing.T) {
	server := exploretest.Start(t)
	api := server.Client(t, "a")
	span := func(id uint64, name string, at time.Duration, links ...[2]uint64) treetest.Span {
		return treetest.Span{ID: id, Service: "queue", Name: name, From: at, To: at + 1, Links: links}
	}
	server.Push(t, "a", treetest.OTLP(treetest.ID(1), span(1, "send", 0, [2]uint64{9, 8})))
	server.Push(t, "a", treetest.OTLP(treetest.ID(1), span(2, "", 0, [2]uint64{1, 1})))
	server.Push(t, "a", treetest.OTLP(treetest.ID(2), span(5, "receive", time.Minute, [2]uint64{7, 1}, [2]uint64{1, 2})))
	server.Push(t, "a", treetest.OTLP(treetest.ID(3), span(6, "too late", 2*time.Hour, [2]uint64{1, 1})))
	tree, err := api.Get(t.Context(), treetest.ID(1))
	if err != nil {
		t.Fatal(err)
	}
	got := explore.Links(t.Context(), api, tree, time.Hour)
	want := []explore.Link{{SpanID: "0000000000000002", OtherTraceID: treetest.ID(2).String(),
		OtherSpanID: "0000000000000005", Operation: explore.Operation{Service: "queue", Name: "receive"}}}
	if !slices.Equal(got.Incoming, want) || len(got.Outgoing) != 2 || got.Partial || got.More {
		t.Errorf("got %+v, want two outgoing links and the incoming %+v", got, want)
	}
	got = explore.Links(t.Context(), brokenAPI{}, tree, time.Hour)
	if got.Missing != "unreachable" || len(got.Outgoing) != 2 {
		t.Errorf("got %+v from a broken server, want a partial list with two outgoing links", got)
	}
}
