package eval

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func pickText(rng *rand.Rand, list ...string) string { return list[rng.IntN(len(list))] }

func randomExpression(rng *rand.Rand, depth int) string {
	if depth == 0 {
		return pickText(rng, "a", "b", "k", "ab", "é", " ", `\n`, ".", ".*", "[^a]", "[a-k]", `\w`, `\pL`, `\d`, `\x{FFFD}`,
			"^", "$", `\b`, `\B`, `\A`, `\z`, "", `[^\x00-\x{10FFFF}]`)
	}
	a, b := randomExpression(rng, rng.IntN(depth)), randomExpression(rng, depth-1)
	group := pickText(rng, "(", "(?:", "(?i:", "(?m:", "(?-s:") + b + ")"
	return pickText(rng, a+b, b+a, a+"|"+b, group, a+group+pickText(rng, "*", "+", "?", "*?", "{2,3}"), ".*"+group+".*")
}

func TestAutomatonMatchesLikePackageRegexp(t *testing.T) {
	testsize.NotShort(t)
	rng, matches := rand.New(rand.NewPCG(1, 2)), 0
	for range 3000 {
		expr := randomExpression(rng, 1+rng.IntN(4))
		m, err := newMatcher(traceql.OpMatch, traceql.Static{Type: traceql.TypeString, Str: expr})
		if err != nil {
			t.Fatal(err)
		}
		if m.re.automatonFor(automatonAfter) == nil {
			t.Fatalf("%s: got no automaton", expr)
		}
		plain := regexp.MustCompile("^(?s:" + expr + ")$")
		for range 40 {
			var text []byte
			for range rng.IntN(6) { // U+212A is a third case of k
				text = append(text, pickText(rng, "a", "a", "b", "A", "k", "\u212A", "é", "É", " ", "\n", "7", "\xff", "\xc3")...)
			}
			want := plain.Match(text)
			if got := m.regex(text); got != want {
				t.Fatalf("%q =~ %q: got %v, want %v", text, expr, got, want)
			}
			if want {
				matches++
			}
		}
	}
	if matches < 10_000 {
		t.Errorf("got %d matches, want at least 10,000", matches)
	}
}

func TestExpressionWithTooManyStatesStillMatches(t *testing.T) {
	w := newCancelableRegexp(regexp.MustCompile("a.{20}$"))
	if w.automatonFor(automatonAfter) != nil {
		t.Error("got an automaton, want none for a million states")
	}
	for n, want := range map[int]bool{19: false, 20: true, 21: false} {
		if got := w.match([]byte("a" + strings.Repeat("b", n))); got != want {
			t.Errorf("%d characters after the a: got %v, want %v", n, got, want)
		}
	}
}

func BenchmarkRegexpOnProse(b *testing.B) {
	rng := rand.New(rand.NewPCG(1, 2))
	var text []byte
	for len(text) < 64<<10 {
		word := pickText(rng, "the ", "order ", "was ", "returned ", "to ", "a ", "Customer ", "in ", "time. ")
		text = append(text, word...)
	}
	for _, expr := range []string{"(?i).*refund.*", ".*(timeout|refused).*", `.*\d{3}-\d{4}.*`, ".*order.*late"} {
		re, err := compile(expr)
		if err != nil {
			b.Fatal(err)
		}
		for name, match := range map[string]func([]byte) bool{"regexp": re.Match, "own": newCancelableRegexp(re).match} {
			b.Run(expr+"/"+name, func(b *testing.B) {
				b.SetBytes(int64(len(text)))
				for b.Loop() {
					if match(text) {
						b.Fatal("got a match, want none")
					}
				}
			})
		}
	}
}
