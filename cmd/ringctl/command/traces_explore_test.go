package command

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/explore/exploretest"
	"github.com/ringctl/ringctl/internal/tracing/tracetree/treetest"
)

func init() {
	kinds["TraceOrigins"], kinds["TraceMap"] = &explore.Origins{}, &explore.Neighbourhood{}
	kinds["TraceComparison"], kinds["TraceServices"] = &explore.Comparison{}, &explore.ServiceList{}
	kinds["TraceMetrics"], kinds["TraceTags"] = &explore.MetricsResult{}, &explore.TagList{}
	kinds["TraceStats"], kinds["TraceDiff"] = &explore.TraceStats{}, &explore.TraceDiff{}
}

// TestExplore runs testdata/explore.txt on tempod. In the tenant shop, one pod is slow in the second half of ten
// minutes, and in the tenant slow all are.
// The tenant odd has a trace with errors, and spans with hostile text. The tenant two has that trace, and the
// same with a retry that links to it. The commands are:
//
//	TENANT ...             run ringctl traces, and print the output, the messages and the exit code
//	terminal TENANT ...    the same with a terminal as standard output
func TestExplore(t *testing.T) {
	server := exploretest.Start(t)
	start := treetest.Start.Truncate(10 * time.Minute)
	otlp, _, _ := exploretest.Traffic{Start: start, Length: 10 * time.Minute, Requests: 1200,
		Hit: func(_ *rand.Rand, r exploretest.Request, late bool) bool {
			return late && r["resource.k8s.node.name"] == "node-3" && r["resource.service.version"] == "1.3"
		}}.Generate(1)
	server.Push(t, "shop", otlp)
	otlp, _, _ = exploretest.Traffic{Start: start, Length: 10 * time.Minute, Requests: 200,
		Hit: func(_ *rand.Rand, _ exploretest.Request, late bool) bool { return late }}.Generate(1)
	server.Push(t, "slow", otlp)
	server.Push(t, "odd", treetest.OTLP(treetest.ID(1), treetest.Checkout()...))
	retried := append(treetest.Checkout(), treetest.Span{ID: 7, Parent: 5, Service: "payment", Name: "POST /authorize",
		From: 220 * time.Millisecond, To: 520 * time.Millisecond})
	retried[0].To, retried[4].To = 540*time.Millisecond, 530*time.Millisecond
	retried[6].Links = [][2]uint64{{1, 6}}
	server.Push(t, "two", treetest.OTLP(treetest.ID(1), treetest.Checkout()...))
	server.Push(t, "two", treetest.OTLP(treetest.ID(2), retried...))
	for n := range uint64(40) {
		span := treetest.Span{ID: 1, Service: "odd", Name: "op", To: time.Second}
		span.Attributes = []string{"a b", "plain", "a/b%", "\x1b[2J"}
		if n%2 == 0 {
			span.Error, span.Attributes[1] = "failed", "\" || true }\x1b[2J\u202e\n"
		}
		server.Push(t, "odd", treetest.OTLP(treetest.ID(n+2), span))
	}
	script.Run(t, "testdata/explore.txt", func(t *testing.T) func([]string) string {
		home := t.TempDir()
		return func(args []string) string {
			var out bytes.Buffer
			terminal := args[0] == "terminal"
			if terminal {
				args = args[1:]
			}
			variables := map[string]string{"HOME": home, "NO_COLOR": "1", "RINGCTL_API": server.API, "RINGCTL_TENANT": args[0]}
			code := Run(t.Context(), Env{Args: append([]string{"traces"}, args[1:]...), Stdin: strings.NewReader(""),
				Stdout: &out, Stderr: &out, StdoutTerminal: terminal,
				Now:    func() time.Time { return start.Add(10*time.Minute - time.Second) },
				Getenv: func(name string) string { return variables[name] }})
			fmt.Fprintln(&out, "exit", code)
			return out.String()
		}
	})
}
