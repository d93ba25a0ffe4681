package processor_test

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

// TestSharedIDs sends a Zipkin trace with two calls of one service and a fan-out, in random orders.
func TestSharedIDs(t *testing.T) {
	spans := []string{
		"service=store trace=1 span=3 parent=2 kind=server shared",
		"service=audit trace=1 span=3 parent=2 kind=server shared",
		"service=cache trace=1 span=4 parent=2 kind=server shared",
		"service=api trace=1 span=3 parent=2 kind=client",
		"service=api trace=1 span=4 parent=2 kind=client",
		"service=api trace=1 span=2 parent=1 kind=server shared",
		"service=web trace=1 span=2 parent=1 kind=client",
	}
	want := `traces_service_graph_request_total{client="api",server="audit"} 1
traces_service_graph_request_total{client="api",server="cache"} 1
traces_service_graph_request_total{client="api",server="store"} 1
traces_service_graph_request_total{client="web",server="api"} 1
`
	check := func(script string) {
		t.Helper()
		got := play(t, "processors: [service-graphs-request]", script+"\nwait 1h")
		if got = regexp.MustCompile(`.*_failed_.*\n`).ReplaceAllString(got, ""); got != want {
			t.Fatalf("spans\n%s\ngive\n%s\nwant\n%s", script, got, want)
		}
	}
	check(strings.ReplaceAll(strings.Join(spans, "\n"), " shared", "")) // through a collector, as the spans end
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		random.Shuffle(len(spans), func(i, j int) { spans[i], spans[j] = spans[j], spans[i] })
		check(strings.Join(spans, "\nwait 6s\n"))
	}
}
