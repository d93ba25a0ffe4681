package load

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

const page = `# HELP n Spans.
n{kind="x",tenant="a"} 1
n{note="\"} 9, \\",tenant="a",kind="x",} 2e1 1700000000
n{kind="y",tenant="a"} 100
n{kind="x",tenant="b"} NaN
n{kind="x",tenant="b"} -1
n{kind="x",tenant="b"} 4
n_more{kind="x",tenant="b"} 100
n{kind="x",tenant="cut`

func parsePage(text string) (column, error) {
	l := &product.Load{TenantLabel: "tenant",
		Received: product.Series{Metric: "n", Labels: map[string]string{"kind": "x"}}}
	r, err := newParser(l).parse(strings.NewReader(text), time.Time{})
	return r.get(&l.Received), err
}

func TestParserAddsUpTheMatchingSeries(t *testing.T) {
	if got, err := parsePage(page); fmt.Sprint(got) != "{true 25 [21 4]}" || err != nil {
		t.Errorf("got %v and %v, want 21 for a and 4 for b", got, err)
	}
}

func FuzzParser(f *testing.F) {
	f.Add(page)
	f.Fuzz(func(t *testing.T, text string) {
		if c, _ := parsePage(text); !(c.total >= c.of(0) && c.total < 1e100) {
			t.Errorf("got %v, want a finite total that includes each tenant", c)
		}
	})
}
