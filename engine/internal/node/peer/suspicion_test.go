package peer

import (
	"context"
	"net"
	"slices"
	"testing"
	"time"
)

func TestWhenANodeSeemsToHang(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		silence, age, othersTake time.Duration
		want                     bool
	}{
		"it was frozen before the call":        {150 * ms, 200 * ms, ms, true},
		"the probes of all nodes are slow":     {150 * ms, 200 * ms, 50 * ms, false},
		"one probe is late during a long call": {200 * ms, 6000 * ms, ms, false},
		"it freezes during a long call":        {1000 * ms, 3000 * ms, ms, true},
	} {
		if got := seemsToHang(c.silence, c.age, c.othersTake); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestASuspicionEndsWhenTheNodeResponds(t *testing.T) {
	finish := make(chan struct{})
	_, addr := serve(t, map[Role]Replica{RoleIngester: &waitingReplica{wait: finish}}, nil)
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	n := &network{Listener: l}
	n.mu.Lock()
	go n.forward(addr)
	c := NewClient(Config{})
	defer c.Close()

	notices := make(chan bool, 2)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ctx = OnSuspicion(ctx, func(suspect bool) {
		switch len(notices) {
		case 0:
			notices <- suspect
			n.mu.Unlock()
		case 1:
			notices <- suspect
			close(finish)
		}
	})
	if _, err := c.Query(ctx, l.Addr().String(), RoleIngester, requests()["search"]); err != nil {
		t.Fatalf("got %v after %d notices, want a result after two", err, len(notices))
	}
	if got, want := []bool{<-notices, <-notices}, []bool{true, false}; !slices.Equal(got, want) {
		t.Errorf("got the notices %v, want %v", got, want)
	}
}
