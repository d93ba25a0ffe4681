package eval

import (
	"context"
	"io"
	"regexp"
	"regexp/syntax"
	"sync"
	"sync/atomic"
	"unicode/utf8"
)

// cancelableRegexp is a regular expression that stops matching when its query is canceled, even within a text. One
// match may take long, and a dictionary has many texts. The results of a canceled query are discarded, so it returns
// false. Safe for concurrent use.
type cancelableRegexp struct {
	re    *regexp.Regexp
	size  int // number of instructions
	spent atomic.Int64
	over  atomic.Bool
	ctx   atomic.Pointer[context.Context] // of the query

	prog      *syntax.Prog // nil if it is unknown
	tried     atomic.Int64 // bytes, until there are automatonAfter
	build     sync.Once
	automaton *automaton // nil if it would be too large
}

// Work is measured in instructions times bytes, up to about 10 ns each. Matches below littleWork are not counted,
// because the calling loops check the context often enough. The context is checked after each muchWork.
const (
	littleWork = 1 << 10
	muchWork   = 1 << 18
)

func newCancelableRegexp(re *regexp.Regexp) *cancelableRegexp {
	w := &cancelableRegexp{re: re, size: 1}
	if tree, err := syntax.Parse(re.String(), syntax.Perl); err == nil {
		if prog, err := syntax.Compile(tree.Simplify()); err == nil {
			w.size, w.prog = len(prog.Inst), prog
		}
	}
	return w
}

// bind sets the context of the query.
func (w *cancelableRegexp) bind(ctx context.Context) {
	if w != nil {
		w.ctx.Store(&ctx)
	}
}

// automatonAfter is the amount of text from which building an automaton pays. The names of a few services have less.
const automatonAfter = 32 << 10

// automatonFor counts the bytes of a text, and returns the automaton for it or nil.
func (w *cancelableRegexp) automatonFor(bytes int) *automaton {
	if w.tried.Load() < automatonAfter && w.tried.Add(int64(bytes)) < automatonAfter {
		return nil
	}
	w.build.Do(func() {
		if w.prog != nil && !w.stop(muchWork) {
			w.automaton = newAutomaton(w.prog)
		}
	})
	return w.automaton
}

// match reports whether the text matches. It returns false when the query is canceled.
func (w *cancelableRegexp) match(text []byte) bool {
	if a := w.automatonFor(len(text)); a != nil {
		return (len(text) < littleWork || !w.stop(int64(len(text)))) && a.match(text)
	}
	work := int64(w.size) * int64(len(text))
	switch {
	case work < littleWork:
		return w.re.Match(text)
	case work < muchWork:
		return !w.stop(work) && w.re.Match(text)
	}
	return !w.over.Load() && w.re.MatchReader(&cancelableText{w: w, text: text}) && !w.over.Load()
}

// stop adds work and reports whether the query is canceled.
func (w *cancelableRegexp) stop(work int64) bool {
	if !w.over.Load() && w.spent.Add(work) >= muchWork {
		w.spent.Store(0)
		if ctx := w.ctx.Load(); ctx != nil && (*ctx).Err() != nil {
			w.over.Store(true)
		}
	}
	return w.over.Load()
}

// cancelableText is a text that ends when the query is canceled.
type cancelableText struct {
	w    *cancelableRegexp
	text []byte
	done int64 // bytes since the last check
}

var _ io.RuneReader = (*cancelableText)(nil)

// ReadRune implements io.RuneReader.
func (t *cancelableText) ReadRune() (rune, int, error) {
	if len(t.text) == 0 {
		return 0, 0, io.EOF
	}
	r, n := utf8.DecodeRune(t.text)
	t.text = t.text[n:]
	if t.done += int64(n); t.done*int64(t.w.size) >= muchWork {
		if t.w.stop(t.done * int64(t.w.size)) {
			t.text = nil
			return 0, 0, io.EOF
		}
		t.done = 0
	}
	return r, n, nil
}
