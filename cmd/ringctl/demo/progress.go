package demo

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// progress shows how far the start of a demo has come: in one changing line on a terminal, and otherwise in a new line every
// few seconds.
type progress struct {
	out      io.Writer
	terminal bool
	start    time.Time

	mu   sync.Mutex
	last time.Time // of the latest line
}

func newProgress(o Options) *progress {
	return &progress{out: o.Out, terminal: o.Terminal, start: time.Now(), last: time.Now()}
}

// report shows that done of total things have happened.
func (p *progress) report(done, total int, what string) {
	const width = 20
	p.mu.Lock()
	defer p.mu.Unlock()
	text := fmt.Sprintf("%d of %d %s", done, total, what)
	switch {
	case p.terminal:
		bar := strings.Repeat("#", width*done/total)
		fmt.Fprintf(p.out, "\r\x1b[K  [%-*s] %s, %.0fs", width, bar, text, time.Since(p.start).Seconds())
	case time.Since(p.last) >= 5*time.Second:
		p.last = time.Now()
		fmt.Fprintln(p.out, "  "+text)
	}
}

// clear removes the changing line.
func (p *progress) clear() {
	if p.terminal {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}
