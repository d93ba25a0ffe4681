package traces

import (
	"fmt"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/tracing/traceclient"
)

// transferProgress reports an export or import on standard error: in one changing line on a terminal, and otherwise in a new
// line every few seconds.
type transferProgress struct {
	*cli.Factory
	verb    string
	total   int64  // bytes; 0 if unknown
	step    string // follows the counts
	inPlace bool
	last    time.Time
	shown   bool // the cursor is at the end of a progress line
}

func (o *Options) newTransferProgress(verb string) *transferProgress {
	return &transferProgress{Factory: o.Factory, verb: verb, last: o.Env.Now(),
		inPlace: o.Env.StderrTerminal && o.Env.Getenv("TERM") != "dumb"}
}

func (p *transferProgress) describe(done traceclient.Transfer) string {
	return fmt.Sprintf("%s %s with %s", p.verb, document.Count(done.Traces, "trace"), document.Count(done.Spans, "span"))
}

func (p *transferProgress) report(done traceclient.Transfer) {
	p.show(func() string {
		line := p.describe(done) + ", " + humanize.Bytes(done.Bytes)
		if p.total > 0 && done.Bytes <= p.total {
			line += fmt.Sprintf(" (%d%%)", done.Bytes*100/p.total)
		}
		return line
	})
}

// show prints a line if it is time for the next one.
func (p *transferProgress) show(counts func() string) {
	interval, now := 5*time.Second, p.Env.Now()
	if p.inPlace {
		interval = 100 * time.Millisecond
	}
	if p.Out.Quiet || now.Sub(p.last) < interval {
		return
	}
	p.last = now
	line := counts() + p.step
	if !p.inPlace {
		p.Out.Message("%s", line)
		return
	}
	fmt.Fprint(p.Env.Stderr, "\r\x1b[K"+line)
	p.shown = true
}

// clear removes the progress line before other output.
func (p *transferProgress) clear() {
	if p.shown {
		fmt.Fprint(p.Env.Stderr, "\r\x1b[K")
		p.shown = false
	}
}
