package enginetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// Each query-frontend lists the queries of both, and only to the tokens of their tenant.
func TestQueriesOfTwoFrontends(t *testing.T) {
	testsize.OnlyLong(t)
	c := newCluster(t)
	token := func(name string) string { return name + "-0123456789abcdef" }
	file := func(name, text string) string {
		must(t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
		return filepath.Join(c.dir, name)
	}
	tokens := file("tokens", fmt.Sprintf("- {token: %s, tenants: [a], access: [read]}\n"+
		"- {token: %s, tenants: [b], access: [admin]}\n- {token: %s, access: [read]}\n",
		token("a"), token("b"), token("all")))
	file("overrides.yaml", `overrides: {b: {read: {blocked_queries: [{form: "{ .slow = ? }", reason: see ticket 7}]}}}`)
	c.edit("multitenancy_enabled: true\n", fmt.Sprintf("multitenancy_enabled: true\ntenants: {token_file: %q}\n", tokens),
		"replication_factor: 3", "replication_factor: 1")
	one, two := c.add("all", "node-0", "a").ready(), c.add("query-frontend", "frontend-1", "a").ready()
	search := func(n *node, tenant, q string, status int) {
		path := "/api/search?q=" + url.QueryEscape(q)
		api{n.http, tenant}.administer(t, http.MethodGet, path, token(tenant), nil, status, nil)
	}
	search(one, "a", `{ .user = "ann" }`, 200)
	search(two, "a", `{.user="bob"}`, 200)
	search(two, "b", `{ .secret = 1 }`, 200)
	search(one, "b", `{ .slow = 1 }`, 400)

	o := newOperator(t, one)
	for name, want := range map[string]string{
		"a": "a 2 0 0 { .user = ? };", "b": "b 1 0 0 { .secret = ? };b 1 0 1 { .slow = ? };",
		"all": "a 2 0 0 { .user = ? };b 1 0 0 { .secret = ? };b 1 0 1 { .slow = ? };",
	} {
		for _, n := range c.nodes {
			var doc struct{ Data traceapi.QueryFormList }
			out := o.runAt(n, 0, "QueryFormList", "queries", "--recent", "-o", "json", "--token-file", file(name, token(name)))
			must(t, json.Unmarshal([]byte(out), &doc))
			for _, f := range doc.Data.Forms {
				row := fmt.Sprintf("%s %d %d %d %s;", f.Tenant, f.Count, f.Failed, f.Blocked, f.Form)
				if !strings.Contains(want, row) {
					t.Errorf("the token of %s gets %s from %s", name, row, n.name)
				}
			}
			if len(doc.Data.Forms) != strings.Count(want, ";") {
				t.Errorf("the token of %s gets %s from %s, want %s", name, out, n.name, want)
			}
		}
	}
	const id = "0123456789ab"
	o.run(5, "does not permit", "tenants", "limit", "b", "rate_limit_bytes=1", "--reason", "a tenant's try",
		"--token-file", filepath.Join(c.dir, "b"))
	o.run(2, "no token", "queries")
	o.run(5, `access to tenant "b"`, "queries", "--tenant", "b", "--token-file", filepath.Join(c.dir, "a"))
	o.run(5, "admin access", "queries", "cancel", id, "--token-file", filepath.Join(c.dir, "all"))
	o.runAt(two, 4, "no such query", "queries", "cancel", id, "--reason", "a try",
		"--token-file", filepath.Join(c.dir, "b"))
	if log := two.logText(); !strings.Contains(log, "action=cancel-query") || !strings.Contains(log, `reason="a try"`) {
		t.Errorf("the attempt is not audited:\n%s", log)
	}
}

// runAt is run with the query API of one node.
func (o *operator) runAt(n *node, want int, text string, args ...string) string {
	o.t.Helper()
	return (&operator{o.t, o.home, []string{"--api", n.http()}}).run(want, text, args...)
}
