package frontend

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/query/search"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A cursor is the position of the last trace of a page, after a hash of the search that it continues. It names no
// blocks or nodes, so any frontend can continue it at any time.
const (
	cursorParam    = "cursor"
	cursorHashSize = 8
	cursorSize     = cursorHashSize + 8 + len(trace.ID{})
)

// searchHash identifies the traces of a search and their order. Limits may differ between pages.
func (s *session) searchHash(req *search.Request) [cursorHashSize]byte {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %d %d %q", s.tenants, req.Start, req.End, req.Query))
	return [cursorHashSize]byte(sum[:])
}

// parseCursor returns the position after which a search continues, nil for an empty cursor.
func (s *session) parseCursor(text string, req *search.Request) (*search.Position, error) {
	if text == "" {
		return nil, nil
	}
	if req.Order == "" {
		return nil, badRequest(`a cursor needs an order: add with (order="newest") to the query`)
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) != cursorSize {
		return nil, badRequest("invalid cursor: pass the nextCursor of the previous response")
	}
	if [cursorHashSize]byte(b) != s.searchHash(req) {
		return nil, badRequest("the cursor belongs to another search: repeat its query, start, end and tenant")
	}
	b = b[cursorHashSize:]
	return &search.Position{Key: int64(binary.BigEndian.Uint64(b)), ID: trace.ID(b[8:])}, nil
}

// nextCursor returns the cursor after a page. It is empty without an order, and if the page is not full.
func (s *session) nextCursor(req *search.Request, page []search.Trace) string {
	if req.Order == "" || len(page) == 0 || len(page) < req.Limit {
		return ""
	}
	hash := s.searchHash(req)
	last := req.Order.Position(&page[len(page)-1])
	b := binary.BigEndian.AppendUint64(hash[:], uint64(last.Key))
	return base64.RawURLEncoding.EncodeToString(append(b, last.ID[:]...))
}
