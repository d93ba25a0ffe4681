package enginetest

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/admin/traceadmin/redactionpb"
	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const traceAdminToken = "0123456789abcdef-traces"

// withAdminToken returns the settings for traceAdminToken, and further ones of ring_admin.
func withAdminToken(t *testing.T, more string) string {
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(traceAdminToken), 0o600); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("ring_admin: {token_file: %q, %s}\n", file, more)
}

// administer sends a request with a token, checks its status, and decodes the response.
func (a api) administer(t *testing.T, method, path, token string, body any, want int, into any) {
	t.Helper()
	raw, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(t.Context(), method, a.base()+path, bytes.NewReader(raw))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Scope-OrgID", a.tenant)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if raw, err = io.ReadAll(resp.Body); err != nil || resp.StatusCode != want {
		t.Fatalf("%s %s: got %d %s (%v), want %d", method, path, resp.StatusCode, raw, err, want)
	}
	if into != nil {
		if err := json.Unmarshal(raw, into); err != nil {
			t.Fatal(err)
		}
	}
}

// onlyLeft returns nil if lookups and a search return the traces that are left, whole, and none of the deleted ones.
func (a api) onlyLeft(left, deleted []sent) error {
	for _, s := range deleted {
		if td, err := a.trace(s.id); err != nil || len(td.ResourceSpans) > 0 {
			return fmt.Errorf("deleted trace %s: got %v, %v; want no spans", s.id, td, err)
		}
	}
	for _, s := range left {
		if err := a.isWhole(s); err != nil {
			return err
		}
	}
	found, err := a.search(`{} with (order="slowest")`)
	if err == nil && len(found.Traces) != len(left) {
		err = fmt.Errorf("a search finds %d traces, want %d", len(found.Traces), len(left))
	}
	return err
}

// A replica that was down during a deletion returns with the traces in its log. No query shows them, and they leave the bucket.
func TestDeletedTracesDoNotReturn(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c := newCluster(t)
	settings, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	settings = bytes.Replace(settings, []byte("backend_worker: {"), []byte("backend_worker: {compaction: {compaction_cycle: 300ms, compacted_block_retention: 1s}, "), 1)
	settings = bytes.Replace(settings, []byte("blocklist_poll: 1s"), []byte("blocklist_poll: 300ms"), 1)
	if err := os.WriteFile(c.config, append(settings, withAdminToken(t, "")...), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, l := range layout {
		c.add(l[0], l[1], l[2])
	}
	c.settle()
	tr := newTraffic(t, func() string { return c.node("distributor").addr("otlp-http") }, byRing, "delete")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 12, 4); err != nil {
		t.Fatal(err)
	}
	c.node("ingester-c").kill()
	a, all := api{c.node("query-frontend").http, byRing}, tr.acknowledged()
	deleted, left := all[:3], all[3:]
	req := traceapi.DeleteRequest{TraceIDs: []string{deleted[0].id, deleted[1].id, deleted[2].id, "abc"}, DryRun: true}
	a.administer(t, "POST", traceapi.Deletions, "", req, http.StatusUnauthorized, nil)
	var counted traceapi.DeleteResponse
	if a.administer(t, "POST", traceapi.Deletions, traceAdminToken, req, http.StatusOK, &counted); counted.Count.Stored != 3 {
		t.Fatalf("dry run: got %+v, want 3 stored traces", counted.Count)
	}
	a.administer(t, "POST", traceapi.Deletions, traceAdminToken, map[string]any{"trace_ids": req.TraceIDs, "reason": "x", "dryrun": true}, http.StatusBadRequest, nil)
	req.DryRun = false
	a.administer(t, "POST", traceapi.Deletions, traceAdminToken, req, http.StatusBadRequest, nil) // without a reason
	until(t, "refused requests delete nothing", func() error { return a.onlyLeft(all, nil) })
	req.Reason = "ticket 7"
	a.administer(t, "POST", traceapi.Deletions, traceAdminToken, req, http.StatusOK, nil)
	until(t, "the traces are hidden", func() error { return a.onlyLeft(left, deleted) })

	var whileDown traceapi.DeletionList
	a.administer(t, "GET", traceapi.Deletions, "", nil, http.StatusOK, &whileDown)
	if got := strings.Join(whileDown.HeldBy, "; "); !strings.Contains(got, "ingester-c cannot be asked") {
		t.Errorf("got the replicas %q, want the one that is down among them", got)
	}

	c.launch(c.node("ingester-c"))
	c.settle()
	c.node("ingester-c").stop() // uploads its copy
	c.launch(c.node("ingester-c"))
	c.node("backend-worker").kill()
	c.launch(c.node("backend-worker"))
	until(t, "the traces have left the bucket", func() error {
		if td, err := a.trace(deleted[0].id); err == nil && len(td.ResourceSpans) > 0 {
			t.Fatalf("got the deleted trace %s again", deleted[0].id)
		}
		var list traceapi.DeletionList
		a.administer(t, "GET", traceapi.Deletions, "", nil, http.StatusOK, &list)
		if list.Deletions[0].State != traceapi.StateHeld { // the ingesters keep their copies for minutes
			return fmt.Errorf("got %+v, want the state held", list)
		}
		return a.onlyLeft(left, deleted)
	})
	audit, err := os.ReadFile(filepath.Join(c.dir, "query-frontend", "ring-audit.jsonl"))
	if err != nil || !strings.Contains(string(audit), `"action":"delete-traces"`) || !strings.Contains(string(audit), "ticket 7") {
		t.Errorf("got the audit file %s (%v), want the deletion with its reason", audit, err)
	}
}

func TestRedactionCall(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, calm+withAdminToken(t, ""))
	n.launch()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "redact")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 4, 3); err != nil {
		t.Fatal(err)
	}
	all := tr.acknowledged()
	redact := func(s sent, tenant string, unknown []byte, want codes.Code, header ...string) {
		t.Helper()
		conn, err := grpc.NewClient(n.addr("grpc"), grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		id, _ := hex.DecodeString(s.id)
		req := &redactionpb.SubmitRedactionRequest{TenantId: tenant, TraceIds: [][]byte{id}}
		req.ProtoReflect().SetUnknown(unknown)
		_, err = redactionpb.NewBackendSchedulerClient(conn).SubmitRedaction(metadata.AppendToOutgoingContext(t.Context(), header...), req)
		if status.Code(err) != want {
			t.Fatalf("got %v, want %s", err, want)
		}
	}
	redact(all[3], "single-tenant", nil, codes.Unauthenticated)
	redact(all[0], "single-tenant", nil, codes.OK, "authorization", "Bearer "+traceAdminToken)
	n.kill()
	n = single(t, dir, calm+withAdminToken(t, "redaction_without_credential: true"))
	n.launch()
	redact(all[3], "other", nil, codes.InvalidArgument)
	redact(all[3], "single-tenant", []byte{4 << 3, 1}, codes.InvalidArgument) // the dry run of later versions
	redact(all[1], "single-tenant", nil, codes.OK)
	until(t, "two traces are left", func() error { return api{base: n.ready().http}.onlyLeft(all[2:], all[:2]) })
}

// A pinned trace stays when the size limit has removed its block.
func TestPinnedTraceOutlivesItsBlock(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	dir := t.TempDir()
	n := single(t, dir, flushing+"\n"+withAdminToken(t, ""))
	n.launch()
	tr := newTraffic(t, func() string { return n.addr("otlp-http") }, "", "pin")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 2, 3); err != nil {
		t.Fatal(err)
	}
	a, all := api{base: func() string { return n.http() }}, tr.acknowledged()
	n.ready()
	a.administer(t, "PUT", traceapi.Pins+"/abc", traceAdminToken, traceapi.PinRequest{}, http.StatusNotFound, nil)
	a.administer(t, "PUT", traceapi.Pins+"/"+all[0].id, "", traceapi.PinRequest{}, http.StatusUnauthorized, nil)
	a.administer(t, "PUT", traceapi.Pins+"/"+all[0].id, traceAdminToken, traceapi.PinRequest{Reason: "incident"}, http.StatusOK, nil)
	n.stop()
	if err := os.RemoveAll(filepath.Join(dir, "wal")); err != nil { // with the replica's copy of the block
		t.Fatal(err)
	}
	// On the new disk, the process is another installation, so the claim of the old one would keep all blocks.
	must(t, os.RemoveAll(filepath.Join(dir, "blocks", "~workers")))
	n = single(t, dir, busy+withAdminToken(t, "")+"overrides: {defaults: {compaction: {max_stored_bytes: 1}}}")
	n.launch()
	until(t, "only the pinned trace is left", func() error {
		if blocks, _ := filepath.Glob(filepath.Join(dir, "blocks", "single-tenant", "*", "*")); len(blocks) > 0 {
			return fmt.Errorf("got the files %v, want none", blocks)
		}
		if td, err := a.trace(all[1].id); err != nil || len(td.ResourceSpans) > 0 {
			return fmt.Errorf("the other trace: got %v, %v; want no spans", td, err)
		}
		return a.isWhole(all[0])
	})
	var list traceapi.PinList
	if a.administer(t, "GET", traceapi.Pins, "", nil, http.StatusOK, &list); len(list.Pins) != 1 || list.Pins[0].Reason != "incident" {
		t.Errorf("got %+v, want the pin with its reason", list)
	}
	a.administer(t, "DELETE", traceapi.Pins+"/"+all[0].id, traceAdminToken, traceapi.PinRequest{}, http.StatusOK, nil)
	if td, err := a.trace(all[0].id); err != nil || len(td.ResourceSpans) > 0 {
		t.Errorf("after unpinning: got %v, %v; want no spans", td, err)
	}
}

// A live-store without its disk and a block-builder read deleted traces from Kafka. No query shows them, and no block
// gets them.
func TestKafkaDoesNotReturnDeletedTraces(t *testing.T) {
	dir := t.TempDir()
	c := newCluster(t)
	settings, err := os.ReadFile(c.config)
	if err != nil {
		t.Fatal(err)
	}
	const compaction = "backend_worker: {compaction: {compaction_cycle: 300ms, compacted_block_retention: 1s}, "
	settings = bytes.Replace(settings, []byte("backend_worker: {"), []byte(compaction), 1)
	err = errors.Join(os.WriteFile(c.config, append(settings, kafka(t)+withAdminToken(t, "")...), 0o600),
		os.WriteFile(c.dir+"/overrides.yaml", []byte("overrides: {log: {ingestion: {write_path: kafka}}}\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	store := c.add("live-store", "live-store-a-0", "a", "--data.dir", dir)
	front := c.add("distributor,querier,query-frontend,backend-worker", "front", "a").ready()
	until(t, "partition 0 has an owner", func() error { return partitionComplete(front, 1) })
	tr := newTraffic(t, func() string { return front.addr("otlp-http") }, "log", "delete")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 12, 4); err != nil {
		t.Fatal(err)
	}
	a, all := api{front.http, "log"}, tr.acknowledged()
	deleted, left := all[:2], all[2:]
	until(t, "all traces are found", func() error { return a.onlyLeft(all, nil) })
	req := traceapi.DeleteRequest{TraceIDs: []string{deleted[0].id, deleted[1].id}, Reason: "ticket 8"}
	a.administer(t, "POST", traceapi.Deletions, traceAdminToken, req, http.StatusOK, nil)
	until(t, "the traces are hidden", func() error { return a.onlyLeft(left, deleted) })
	stayHidden := func() error {
		if td, err := a.trace(deleted[0].id); err == nil && len(td.ResourceSpans) > 0 {
			t.Fatalf("got the deleted trace %s again", deleted[0].id)
		}
		return a.onlyLeft(left, deleted)
	}

	store.kill()
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	c.launch(store)
	until(t, "the live-store has read the log again", stayHidden)

	c.add("block-builder", "builder", "a")
	until(t, "the new block has only the other traces", func() error {
		if got := tracesInBlocks(t, filepath.Join(c.dir, "blocks", "log")); got != len(left) {
			return fmt.Errorf("got %d traces in the bucket, want %d", got, len(left))
		}
		return stayHidden()
	})
	if strings.Contains(front.logText(), "removed deleted traces") {
		t.Error("the block-builder has uploaded deleted traces")
	}
}

// tracesInBlocks counts the traces in the unmerged blocks of a tenant's folder.
func tracesInBlocks(t *testing.T, dir string) (traces int) {
	metas, _ := filepath.Glob(filepath.Join(dir, "*", "meta.json")) // the pattern is valid
	for _, path := range metas {
		var meta struct{ Traces, Level int }
		if raw, err := os.ReadFile(path); err == nil { // else it was merged and deleted
			if err := json.Unmarshal(raw, &meta); err != nil {
				t.Fatal(err)
			}
		}
		if meta.Level == 0 {
			traces += meta.Traces
		}
	}
	return traces
}
