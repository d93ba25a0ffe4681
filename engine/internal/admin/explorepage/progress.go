package explorepage

import (
	"encoding/json"
	"net/http"
	"sync"
	"time"
)

// updatesType is the type of a response with one [update] in each line.
const updatesType = "application/x-ndjson"

// update reports on a view that is loading. Only the last one has a status.
type update struct {
	// Done counts the finished queries. How many follow depends on their results.
	Done int `json:"done"`
	// HTML is the view as far as it is known, or "" if that has not changed.
	HTML   string `json:"html,omitempty"`
	Status int    `json:"status,omitempty"`
}

// progress sends updates to a client that accepts them. It is safe for concurrent use.
//
// Nothing is sent before a query has succeeded, so a refusal of the credentials keeps its own status.
type progress struct {
	w        http.ResponseWriter
	isWanted bool

	mu   sync.Mutex
	done int
	sent time.Time // of the last update
}

func (p *progress) finish(succeeded bool) {
	const interval = 200 * time.Millisecond
	p.mu.Lock()
	p.done++
	isDue := succeeded && time.Since(p.sent) >= interval
	p.mu.Unlock()
	if isDue {
		p.send("", 0)
	}
}

// hasBegun reports whether the response consists of updates.
func (p *progress) hasBegun() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.sent.IsZero()
}

// send ignores errors: a client that has disconnected also cancels the queries.
func (p *progress) send(html string, status int) {
	if !p.isWanted {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sent.IsZero() {
		p.w.Header().Set("Content-Type", updatesType)
		p.w.Header().Set("X-Accel-Buffering", "no") // nginx would hold the updates back
	}
	p.sent = time.Now()
	out := json.NewEncoder(p.w)
	out.SetEscapeHTML(false)
	if err := out.Encode(update{p.done, html, status}); err == nil {
		_ = http.NewResponseController(p.w).Flush()
	}
}
