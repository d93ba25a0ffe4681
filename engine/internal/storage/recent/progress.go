package recent

import (
	"encoding/json"
	"time"
)

// progressName is the file in which a replica notes how far it has compared its spans with other replicas.
const progressName = "progress"

// progressFile holds the note of a replica, and what the store held at that time. The note says that certain spans are
// in this folder. That is false after damage, and after someone has removed the log or a block.
type progressFile struct {
	CompleteSince time.Time `json:"completeSince"`
	// The store had Spans spans in its heads and in the blocks that were created after CreatedAfter.
	Spans        int64           `json:"spans"`
	CreatedAfter time.Time       `json:"createdAfter"`
	Note         json.RawMessage `json:"note"`
}

// SaveProgress keeps a JSON value for the next process. The caller must make the note before the call.
func (s *Store) SaveProgress(note json.RawMessage) error {
	// Older blocks are listed, and the store may drop them before the next note.
	after := s.cfg.Now().Add(-min(visibleAfter, s.cfg.KeepLocal/2))
	return s.writeJSON(progressName, progressFile{s.complete, s.spansAfter(after), after, note})
}

// LoadProgress returns the last value of [Store.SaveProgress], or nil if the store may have lost spans since.
func (s *Store) LoadProgress() json.RawMessage {
	var f progressFile
	if s.readJSON(progressName, &f) != nil || !f.CompleteSince.Equal(s.complete) {
		return nil
	}
	if s.spansAfter(f.CreatedAfter) < f.Spans {
		return nil
	}
	return f.Note
}

// spansAfter counts the spans in heads, and in the blocks that were created after a time.
func (s *Store) spansAfter(created time.Time) (n int64) {
	for _, t := range s.allTenants() {
		t.mu.Lock()
		n += int64(t.head.rows)
		for _, c := range t.cuts {
			n += int64(c.cols.Rows)
		}
		for _, b := range t.blocks {
			if b.meta.Created.After(created) {
				n += b.meta.Spans
			}
		}
		t.mu.Unlock()
	}
	return n
}
