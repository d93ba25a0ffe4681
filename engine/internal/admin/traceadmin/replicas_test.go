package traceadmin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// disks has the responses of ingesters by their ID; nil for one that is down.
type disks map[string]*peerpb.InspectResponse

func (d disks) All() (all []Replica) {
	for _, id := range slices.Sorted(maps.Keys(d)) {
		all = append(all, Replica{Ring: "ingester", ID: id, Addr: id})
	}
	return all
}

func (d disks) Inspect(_ context.Context, r Replica, req *peerpb.InspectRequest) (*peerpb.InspectResponse, error) {
	disk := d[r.ID]
	if disk == nil {
		return nil, errors.New("connection refused")
	}
	response := &peerpb.InspectResponse{Held: disk.GetHeld(), Loss: disk.GetLoss()}
	if req.GetAcceptLoss() {
		disk.Loss = nil
	}
	return response, nil
}

func TestRemovedWaitsForEveryReplica(t *testing.T) {
	api, _ := newAPI(t)
	var examined tracemarks.Progress
	for _, id := range []trace.ID{storedTrace, {15: 2}} {
		d, err := api.Marks.Delete(t.Context(), "t", []trace.ID{id}, tracemarks.Origin{Reason: fmt.Sprint(id[15])})
		if err != nil {
			t.Fatal(err)
		}
		examined.Deletions = append(examined.Deletions, d.ID)
	}
	if err := api.Marks.SaveProgress(t.Context(), "t", &tracemarks.Marks{}, examined); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		disks    disks
		isBehind bool
		want     string
	}{
		{disks{"a": {}, "b": {}}, false, "map[1:removed 2:removed] []"},
		{disks{"a": {}, "b": {}}, true, "map[1:waiting 2:waiting] []"},
		{disks{"a": {}, "b": {Held: storedTrace[:]}}, false, "map[1:held 2:removed] [ingester b]"},
		{disks{"a": {}, "b": nil}, false, "map[1:held 2:held] [ingester b cannot be asked: connection refused]"},
		{disks{}, false, "map[1:held 2:held] [the rings have no replicas yet]"},
	} {
		api.Replicas = c.disks
		api.IsBehind = func(string, *tracemarks.Marks, *tracemarks.Deletion) bool { return c.isBehind }
		body, err := api.listDeletions(httptest.NewRequestWithContext(t.Context(), "GET", "/", nil), caller{tenant: "t"})
		if err != nil {
			t.Fatal(err)
		}
		list, states := body.(traceapi.DeletionList), map[string]string{}
		for _, d := range list.Deletions {
			states[d.Reason] = d.State
		}
		if got := fmt.Sprint(states, list.HeldBy); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestLosses(t *testing.T) {
	api, g := newAPI(t)
	api.Replicas = disks{"a": {Loss: &peerpb.Loss{From: 60, To: 120, Bytes: 700}}, "b": {}, "c": nil}
	mux := http.NewServeMux()
	api.Routes(mux)
	const loss = `"instance":"a","ring":"ingester","from":"1970-01-01T00:01:00Z","to":"1970-01-01T00:02:00Z","bytes":700`
	for _, step := range []struct {
		method, path, token, reason string
		status                      int
		want                        string
	}{
		{"DELETE", "/a", "bad", "r", 403, "wrong token"},
		{"DELETE", "/a", "good", " ", 400, "a reason is required"},
		{"DELETE", "/typo", "good", "r", 404, "has lost spans"},
		{"DELETE", "/c", "good", "r", 503, "connection refused"},
		{"GET", "", "", "", 200, loss + `}],"missing":["ingester c cannot be asked`},
		{"DELETE", "/a", "good", "new disk", 200, loss},
		{"GET", "", "", "", 200, `"losses":[]`},
		{"DELETE", "/a", "good", "again", 200, `"losses":[]`},
	} {
		body := strings.NewReader(`{"reason":"` + step.reason + `"}`)
		w := httptest.NewRecorder()
		r := httptest.NewRequestWithContext(t.Context(), step.method, traceapi.Losses+step.path, body)
		r.Header.Set("Authorization", step.token)
		mux.ServeHTTP(w, r)
		if w.Code != step.status || !strings.Contains(w.Body.String(), step.want) {
			t.Errorf("%+v: got %d %s", step, w.Code, w.Body)
		}
	}
	want := []string{"ann: accept-loss a (new disk)", "ann: accept-loss a (again)"}
	if !slices.Equal(g.changes, want) {
		t.Errorf("recorded %q, want %q", g.changes, want)
	}
}
