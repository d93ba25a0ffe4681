package recent

import (
	"errors"
	"io/fs"
)

// placementName is the file with the [Placement] of the store's spans.
const placementName = "placement"

// Placement tells the next process how many copies the spans of the cluster had when this one ended.
type Placement struct {
	Factor    int  `json:"factor"`
	ZoneAware bool `json:"zoneAware"`
	// FewestCopies is set if spans of an earlier placement may still have only so many copies.
	FewestCopies int `json:"fewestCopies,omitempty"`
}

// LoadPlacement returns what was saved last, or the zero value. For a damaged file it assumes a single copy.
func (s *Store) LoadPlacement() Placement {
	var p Placement
	if err := s.readJSON(placementName, &p); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Placement{Factor: 1}
	}
	return p
}

// SavePlacement replaces the value of [Store.LoadPlacement].
func (s *Store) SavePlacement(p Placement) error { return s.writeJSON(placementName, p) }
