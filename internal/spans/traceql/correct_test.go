package traceql

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// TestCorrectionsAreQueries joins random words of several languages. Whatever is offered must parse, and be one line.
func TestCorrectionsAreQueries(t *testing.T) {
	testsize.OnlyLong(t)
	words := strings.Fields(`{ } ( ) [ ] , | = == <> > and or not in is null like between exists with name status ` +
		`kind duration service.name attributes .a 5 ms 'x' "y" “z” " ' $v ${v} SPAN_KIND_SERVER é` + " \x00 `\n`")
	random, offered := rand.New(rand.NewPCG(1, 2)), 0
	for range 20_000 {
		query := "{ " + words[23+random.IntN(6)]
		for range 2 + random.IntN(3) {
			query += " " + words[random.IntN(len(words))]
		}
		_, err := Parse(query + " }"[:random.IntN(3)])
		e, ok := errors.AsType[*Error](err)
		if !ok {
			continue
		}
		if _, meant, ok := strings.Cut(e.Suggestion, "; try: "); ok {
			offered++
			if _, err := Parse(meant); err != nil || strings.ContainsAny(meant, "\n\x00") {
				t.Fatalf("%q: got the correction %q with %v, want a query of one line", query, meant, err)
			}
		}
	}
	if offered < 50 {
		t.Errorf("got %d corrections, want at least 50", offered)
	}
}
