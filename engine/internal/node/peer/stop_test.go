package peer

import (
	"errors"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
)

func TestAStoppedClientOpensNoConnection(t *testing.T) {
	const addr = "127.0.0.1:0"
	c := NewClient(Config{QuerierTLS: withoutTLS})
	if err := c.Stop(); err != nil {
		t.Fatal(err)
	}
	pushErr := c.Push(t.Context(), addr, RoleIngester, "t", nil, time.Now(), nil)
	_, jobErr := c.RunJob(t.Context(), addr, &query.Job{Request: *requests()["search"]})
	if !errors.Is(pushErr, errStopped) || !errors.Is(jobErr, errStopped) {
		t.Errorf("got the errors %v and %v, want %v", pushErr, jobErr, errStopped)
	}
	if n := len(c.conns) + len(c.queriers.conns); n > 0 {
		t.Errorf("got %d connections, want none", n)
	}
}
