package traceadmin

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin/redactionpb"
	"github.com/ringctl/ringctl/engine/internal/bucket/local"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// guard accepts the token "good", and records the changes that succeed.
type guard struct{ changes []string }

func (*guard) Authorize(r *http.Request) (string, error) {
	if r.Header.Get("Authorization") != "good" {
		return "", &ringapi.Error{Code: ringapi.CodeDenied, Message: "wrong token"}
	}
	return "ann", nil
}

func (g *guard) Audit(_ context.Context, rec ringapi.Audit, change func(*ringapi.Audit) error) error {
	err := change(&rec)
	if err == nil {
		g.changes = append(g.changes, fmt.Sprintf("%s: %s %s (%s)", rec.Actor, rec.Action, rec.Subject, rec.Reason))
	}
	return err
}

// oneTrace stores the trace 01.
type oneTrace struct{}

var storedTrace = trace.ID{15: 1}

func (oneTrace) WholeTrace(_ context.Context, _ string, id trace.ID) ([]byte, error) {
	if id != storedTrace {
		return nil, nil
	}
	return []byte("spans"), nil
}

func (oneTrace) StoredTraces(_ context.Context, _ string, ids []trace.ID) ([]trace.ID, []string, error) {
	return slices.DeleteFunc(ids, func(id trace.ID) bool { return id != storedTrace }), nil, nil
}

func newAPI(t *testing.T) (*API, *guard) {
	t.Helper()
	folder, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	g := new(guard)
	return &API{
		Marks: tracemarks.NewStore(folder, slog.New(slog.DiscardHandler)), Guard: g, Traces: oneTrace{},
		MultiTenant: true, Blocks: func(string) int { return 7 },
		Replicas: disks{"a": {}}, IsBehind: func(string, *tracemarks.Marks, *tracemarks.Deletion) bool { return false },
	}, g
}

func TestHTTP(t *testing.T) {
	api, g := newAPI(t)
	mux := http.NewServeMux()
	api.Routes(mux)
	const both = `{"trace_ids":["01","02","0001"],`
	tooMany := `{"reason":"r","trace_ids":[` + strings.Repeat(`"1",`, traceapi.MaxTraces) + `"1"]}`
	for _, step := range []struct {
		request, body string // method, path, tenant and token
		status        int
		want          string
	}{
		{"POST deletions t bad", both + `"reason":"r"}`, 403, "wrong token"},
		{"POST deletions t|u good", both + `"reason":"r"}`, 400, "must name one tenant"},
		{"POST deletions t good", both + `"reason":" "}`, 400, "a reason is required"},
		{"POST deletions t good", both + `"reason":"` + strings.Repeat("ü", maxReason+1) + `"}`, 400, "more than 1000"},
		{"POST deletions t good", both + `"reason":"r","dryrun":true}`, 400, "unknown field"},
		{"POST deletions t good", `{"trace_ids":["01","xy"],"reason":"r"}`, 400, "xy"},
		{"POST deletions t good", `{"reason":"r"}`, 400, "names 0 traces"},
		{"POST deletions t good", tooMany, 400, "names 100001 traces"},
		{"PUT pins/02 t good", "", 404, "trace not found"},
		{"DELETE pins/01 t good", "", 404, "not pinned"},
		{"PUT pins/01 t good", `{"reason":"keep"}`, 200, `"reason":"keep"`},
		{"GET pins t none", "", 200, `"actor":"ann"`},
		{"POST deletions t good", both + `"dry_run":true}`, 200, `{"traces":2,"count":{"stored":1,"pinned":1}}`},
		{"GET deletions t none", "", 200, `"deletions":[]`},
		{"POST deletions t good", both + `"reason":"r"}`, 200, `"traces":2}`},
		{"GET deletions t none", "", 200, `"actor":"ann","reason":"r","traces":2,"state":"waiting"`},
		{"GET deletions u none", "", 200, `"deletions":[]`},
		{"GET pins t none", "", 200, `"pins":[]`},
	} {
		words := strings.Fields(step.request)
		r := httptest.NewRequest(words[0], traceapi.Prefix+words[1], strings.NewReader(step.body))
		r.Header.Set("X-Scope-OrgID", words[2])
		r.Header.Set("Authorization", words[3])
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, r)
		if w.Code != step.status || !strings.Contains(w.Body.String(), step.want) {
			t.Errorf("%s %.60s: got %d %s, want %d with %s", step.request, step.body, w.Code, w.Body, step.status, step.want)
		}
	}
	want := []string{
		"ann: pin-trace trace " + storedTrace.String() + " of tenant t (keep)",
		"ann: delete-traces 2 traces of tenant t (r)",
	}
	if !slices.Equal(g.changes, want) {
		t.Errorf("got the changes %q, want %q", g.changes, want)
	}
}

func TestRedaction(t *testing.T) {
	request := func(id ...byte) *redactionpb.SubmitRedactionRequest {
		return &redactionpb.SubmitRedactionRequest{TenantId: "t", TraceIds: [][]byte{id}}
	}
	later := request(1)
	later.ProtoReflect().SetUnknown([]byte{15 << 3, 1}) // such as a dry run
	for name, c := range map[string]struct {
		open bool
		req  *redactionpb.SubmitRedactionRequest
		want codes.Code
	}{
		"without a credential":     {false, request(1), codes.PermissionDenied},
		"a field of a later Tempo": {true, later, codes.InvalidArgument},
		"an id that is too long":   {true, request(make([]byte, 17)...), codes.InvalidArgument},
		"a short id":               {true, request(1), codes.OK},
	} {
		api, _ := newAPI(t)
		api.OpenRedaction = c.open
		_, err := redaction{api: api}.SubmitRedaction(t.Context(), c.req)
		marks, readErr := api.Marks.Current(t.Context(), "t")
		if readErr != nil {
			t.Fatal(readErr)
		}
		if deleted := marks.IsDeleted(storedTrace); status.Code(err) != c.want || deleted != (c.want == codes.OK) {
			t.Errorf("%s: got %v (deleted: %v), want %v", name, err, deleted, c.want)
		}
	}
}
