package enginetest

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestFlushOnRequest shuts down the only ingester, whose configuration would leave its spans in the log.
func TestFlushOnRequest(t *testing.T) {
	testsize.OnlyLong(t)
	t.Parallel()
	c, front := unevenCluster(t, 1, "")
	tr := newTraffic(t, func() string { return front.addr("otlp-http") }, byRing, "flush")
	if err := tr.send(t.Context(), rand.New(rand.NewPCG(1, 2)), 3, 5); err != nil {
		t.Fatal(err)
	}
	cl, err := client.New(client.Config{Seeds: []string{front.addr("gossip")}, Label: labelOf(t)})
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the ingester confirms the request", func() error {
		views, err := cl.Views(t.Context())
		if err != nil {
			return err
		}
		planned := views[0].PlanHandovers("ingester-0", true)
		if len(planned) != 1 {
			return fmt.Errorf("got the handovers %v, want one", planned)
		}
		planned[0].Final = false // so it needs the confirmation
		_, err = cl.ExitHandover(t.Context(), views, &planned[0])
		return err
	})
	c.node("ingester-0").stop()
	if got := blocks(t, filepath.Join(c.dir, "blocks")); got != 1 {
		t.Errorf("got %d blocks after the shutdown, want 1", got)
	}
}
