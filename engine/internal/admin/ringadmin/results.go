package ringadmin

import (
	"crypto/rand"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/client"
)

// results keeps the latest changes that people have made with forms. The browser is redirected to its result, so that a
// reload of that page does not post the form again. It is safe for concurrent use.
type results struct {
	mu     sync.Mutex
	latest []shownResult
}

// shownResult is a change with the parts of its request that its page shows.
type shownResult struct {
	id, key, subject string
	result           *client.Result
}

const keptResults = 32

// add keeps the result of a request, and returns its ID, which other users cannot guess.
func (rs *results) add(q *request, result *client.Result) (id string) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	id = rand.Text()
	kept := rs.latest[max(len(rs.latest)-keptResults+1, 0):]
	rs.latest = append(kept, shownResult{id: id, key: q.key, subject: q.subject, result: result})
	return id
}

func (rs *results) find(id string) (_ shownResult, found bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	i := slices.IndexFunc(rs.latest, func(r shownResult) bool { return r.id == id })
	if i < 0 {
		return shownResult{}, false
	}
	return rs.latest[i], true
}
