package overridesapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// process has the temporary overrides of one process, and the limits that follow from them.
type process struct {
	store  *Temporary
	limits atomic.Pointer[tenant.Overrides]
	mux    *http.ServeMux
}

// forms are the queries that the query-frontends know, by their IDs.
var forms = map[string]string{"slow": "{ .a = ? }", "empty": ""}

// startProcess starts a process that reads the bucket once a minute. A request with a tenant is no operator's.
func startProcess(ctx context.Context, b bucket.Bucket) *process {
	configured := tenant.NewOverrides(tenant.DefaultLimits())
	p := &process{mux: http.NewServeMux()}
	p.limits.Store(configured)
	p.store = NewTemporary(b, func(all []traceapi.Override) {
		limits, _ := configured.WithTemporary(all)
		p.limits.Store(limits)
	}, slog.New(slog.DiscardHandler))
	api := &OperatorAPI{
		Store: p.store, MultiTenant: true, Configured: func() *tenant.Overrides { return configured },
		Sees: func(r *http.Request, id string) bool {
			return !r.URL.Query().Has("tenant") || r.URL.Query().Get("tenant") == id
		},
		Authorize: func(r *http.Request) (string, error) {
			if r.URL.Query().Has("tenant") {
				return "", &ringapi.Error{Code: ringapi.CodeDenied}
			}
			return "token", nil
		},
		Audit: func(_ context.Context, rec ringapi.Audit, change func(*ringapi.Audit) error) error {
			return change(&rec)
		},
		FindForm: func(_ context.Context, id string) (*traceapi.QueryForm, error) {
			if form, ok := forms[id]; ok {
				return &traceapi.QueryForm{ID: traceapi.FormID("shop", form), Tenant: "shop", Form: form}, nil
			}
			return nil, &ringapi.Error{Code: ringapi.CodeNotFound}
		},
		Notify: func(context.Context) []string { return nil },
	}
	api.Routes(p.mux.Handle)
	go p.store.Run(ctx, time.Minute) //nolint:errcheck // it only ends
	synctest.Wait()
	return p
}

func (p *process) want(t *testing.T, method, path, body string, status int, text string) {
	t.Helper()
	w := httptest.NewRecorder()
	p.mux.ServeHTTP(w, httptest.NewRequest(method, traceapi.Overrides+path, strings.NewReader(body)))
	if w.Code != status || !strings.Contains(w.Body.String(), text) {
		t.Errorf("%s %s %s: got %d %s, want %d and %s", method, path, body, w.Code, w.Body, status, text)
	}
}

// blocks reports whether the process refuses a query of a tenant, whose text is its form.
func (p *process) blocks(tenantID, form string) bool {
	for _, rule := range p.limits.Load().For(tenantID).Read.BlockedQueries {
		if rule.Matches(form, form) {
			return true
		}
	}
	return false
}

// failingBucket cannot be read while it is down.
type failingBucket struct {
	bucket.Bucket
	isDown atomic.Bool
}

func (b *failingBucket) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	if b.isDown.Load() {
		return nil, errors.New("the bucket is down")
	}
	return b.Bucket.Get(ctx, name)
}

func TestBlockSurvivesARestartAndExpiresWithoutTheBucket(t *testing.T) {
	b := &failingBucket{Bucket: openStore(t, t.TempDir(), nil).bucket}
	synctest.Test(t, func(t *testing.T) {
		first := startProcess(t.Context(), b)
		running := startProcess(t.Context(), b)
		first.want(t, "PUT", "", `{"query":"slow","reason":"r"}`, 200, `"until":"2000-01-01T01:00:00Z"`)
		first.want(t, "PUT", "", `{"query":"empty","reason":"r"}`, 200, "shop")
		time.Sleep(61 * time.Second)
		all := []*process{first, running, startProcess(t.Context(), b)}
		b.isDown.Store(true)
		time.Sleep(58 * time.Minute)
		for i, p := range all {
			if !p.blocks("shop", forms["slow"]) || p.blocks("shop", "{ .b = ? }") || p.blocks("blog", forms["slow"]) {
				t.Errorf("process %d does not block exactly the form of the tenant", i)
			}
		}
		time.Sleep(time.Minute)
		for i, p := range all {
			if p.blocks("shop", forms["slow"]) {
				t.Errorf("the block has not expired in process %d", i)
			}
		}
	})
}

func TestOnlyOperatorsChangeValidLimits(t *testing.T) {
	b := openStore(t, t.TempDir(), nil).bucket
	synctest.Test(t, func(t *testing.T) {
		p := startProcess(t.Context(), b)
		limit := func(key, value string) string {
			return fmt.Sprintf(`{"tenant":"shop","reason":"r","limits":{%q:%q}}`, key, value)
		}
		for body, text := range map[string]string{
			`{"query":"slow"}`: "reason is required",
			`{"query":"slow","reason":"r","seconds":1e12}`:  "at most a year",
			`{"query":"slow","reason":"r","tenant":"blog"}`: "of tenant shop",
			limit("block_retention", "1h"):                  "not a limit that can change",
			limit("rate_limit_bytes", "-1"):                 "must not be negative",
			limit("rate_limit_bytes", "0.5"):                "not a whole number",
			limit("rate_limit_bytes", "null"):               "the value is missing",
			limit("burst_size_bytes", "0"):                  "refuses every export",
		} {
			p.want(t, "PUT", "", body, 400, text)
		}
		p.want(t, "GET", "", "", 200, `{"overrides":[]}`)
		p.want(t, "PUT", "", limit("rate_limit_bytes", "7"), 200, "ingestion.rate_limit_bytes")
		p.want(t, "PUT", "", limit("rate_limit_bytes", "8"), 200, "ingestion.rate_limit_bytes")
		id := "/" + traceapi.LimitID("shop", "ingestion.rate_limit_bytes")
		p.want(t, "DELETE", id+"?tenant=shop", "", 403, "")
		p.want(t, "PUT", "?tenant=shop", limit("rate_limit_bytes", "9"), 403, "")
		p.want(t, "GET", "?tenant=blog", "", 200, `{"overrides":[]}`)
		if got := p.limits.Load().For("shop").Ingestion.RateLimitBytes; got != 8 {
			t.Errorf("got the rate %d, want 8", got)
		}
		p.want(t, "DELETE", id, "", 200, `"value":"8"`)
		p.want(t, "DELETE", id, "", 404, "no such override")
		if got := p.limits.Load().For("shop").Ingestion; got != tenant.DefaultLimits().Ingestion {
			t.Errorf("got the limits %+v, want the defaults again", got)
		}
	})
}

func TestSimultaneousOverridesAreAllKept(t *testing.T) {
	b := openStore(t, t.TempDir(), nil).bucket
	synctest.Test(t, func(t *testing.T) {
		var changes sync.WaitGroup
		processes := []*process{startProcess(t.Context(), b), startProcess(t.Context(), b), startProcess(t.Context(), b)}
		for i, p := range processes {
			body := fmt.Sprintf(`{"tenant":"team-%d","reason":"r","limits":{"rate_limit_bytes":"1"}}`, i)
			changes.Go(func() { p.want(t, "PUT", "", body, 200, "") })
		}
		changes.Wait()
		if got := startProcess(t.Context(), b).limits.Load().Tenants(); len(got) != len(processes) {
			t.Errorf("got overrides of %v, want those of three tenants", got)
		}
	})
}

func TestDamagedOverridesAreNotReplaced(t *testing.T) {
	b := openStore(t, t.TempDir(), nil).bucket
	const damaged = `{"version":1,"overrides":[],"crc32c":"00000000"}`
	if err := b.Put(t.Context(), temporaryObject, strings.NewReader(damaged), int64(len(damaged))); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		p := startProcess(t.Context(), b)
		p.want(t, "GET", "", "", 503, "is damaged")
		p.want(t, "PUT", "", `{"query":"slow","reason":"r"}`, 503, "is damaged")
	})
}
