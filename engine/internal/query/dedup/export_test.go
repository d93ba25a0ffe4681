package dedup

import (
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar"
)

// SizeJoined is the estimated memory of a span of a joined segment.
const SizeJoined = sizeJoined

// Segment opens the segment of a unit.
func (u *Unit) Segment(ctx context.Context) (columnar.Segment, error) { return u.segment(ctx) }
