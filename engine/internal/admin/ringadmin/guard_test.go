package ringadmin

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestWithoutCredentialsOnlyThisMachineIsAnOperator(t *testing.T) {
	c := &Console{auth: authorizer{cross: http.NewCrossOriginProtection()}}
	for _, tc := range []struct {
		remote, header, value string
		isAllowed             bool
	}{
		{"127.0.0.1:9", "Accept", "*/*", true},
		{"[::1]:9", "Accept", "*/*", true},
		{"192.0.2.1:9", "Accept", "*/*", false},
		{"127.0.0.1:9", "X-Scope-OrgID", "shop", false},
		{"127.0.0.1:9", "X-Forwarded-For", "192.0.2.1", false},
		{"127.0.0.1:9", "Sec-Fetch-Site", "cross-site", false},
	} {
		r := httptest.NewRequest(http.MethodPut, "/", http.NoBody)
		r.RemoteAddr = tc.remote
		r.Header.Set(tc.header, tc.value)
		if _, err := c.AuthorizeOperator(r); (err == nil) != tc.isAllowed {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}

func TestTheJournalGetsEachChangeWithItsAuthor(t *testing.T) {
	var recorded []string
	c := &Console{auth: authorizer{cross: http.NewCrossOriginProtection()}, log: slog.New(slog.DiscardHandler)}
	c.now = time.Now
	c.audit = &auditor{}
	c.cfg.Changed = func(rec ringapi.Audit) { recorded = append(recorded, rec.Actor+": "+rec.Reason) }
	r := httptest.NewRequest(http.MethodPut, "/", http.NoBody)
	r.RemoteAddr = "127.0.0.1:9"
	r.Header.Set(actorHeader, "deploy-17")
	actor, err := c.AuthorizeOperator(r)
	if err != nil {
		t.Fatal(err)
	}
	for _, failure := range []error{nil, errors.New("the bucket is down")} {
		rec := ringapi.Audit{Actor: actor, Reason: "too many spans", After: "rate=1"}
		if err := c.Audit(t.Context(), rec, func(*ringapi.Audit) error { return failure }); !errors.Is(err, failure) {
			t.Errorf("got %v, want %v", err, failure)
		}
	}
	if want := []string{"deploy-17 (local): too many spans (rate=1)"}; !slices.Equal(recorded, want) {
		t.Errorf("got %q, want %q", recorded, want)
	}
}
