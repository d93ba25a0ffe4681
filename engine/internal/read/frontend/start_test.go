package frontend

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/query"
)

func TestRequestWaitsUntilTheQueriersAreKnown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, started := respond(&query.Response{Search: searchResult()}, nil), make(chan struct{})
		queriers := s.addrs
		s.addrs = nil
		time.AfterFunc(time.Second, func() {
			s.addrs = queriers
			close(started)
		})
		got := call(mux(s, Config{Started: started, Timeout: time.Minute}), http.MethodGet, "/api/search?q={}")
		if got.Code != http.StatusOK {
			t.Errorf("got %d %s, want 200", got.Code, got.Body)
		}
	})
}
