package block

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
)

// lostError reports unreadable rows that are recorded in the request's
// columnar.Damage.
type lostError struct{ error }

// Unwrap returns the cause.
func (e lostError) Unwrap() error { return e.error }

// loseRows handles an error that concerns some rows. It returns nil if the caller should
// go on as if these rows had no values.
func (s *segment) loseRows(ctx context.Context, from, to int, err error) error {
	var lost lostError
	if errors.As(err, &lost) || ctx.Err() != nil {
		return err
	}
	s.b.failed.Store(true)
	d := columnar.DamageFrom(ctx)
	switch {
	case d == nil:
		return err
	case d.AddError(s, from, to, err):
		return nil
	}
	return lostError{err}
}

// loseBlock handles an error that concerns all segments of the block.
func (b *Block) loseBlock(ctx context.Context, err error) error {
	for _, s := range b.segments {
		s, _ := s.(*segment)
		if lost := s.loseRows(ctx, 0, s.info.Rows, err); lost != nil {
			err = lost
		}
	}
	return err
}

// Damaged reports whether a read of the block has failed. The block should then be opened
// again, because its objects may have been repaired.
func (b *Block) Damaged() bool { return b.failed.Load() }

// losePage removes the values of a page that could not be decoded, which is row first of
// the group. Columns with a value in every row become sparse.
func (r *rawColumn) losePage(before parquet.Mark, first int) {
	r.v.Truncate(before)
	if !r.sparse {
		r.sparse = true
		for row := range first {
			r.v.Rows = append(r.v.Rows, uint32(row))
		}
	}
	r.partial, r.lost = true, true
}

// verify compares bytes with their checksum in meta.json, if it has one.
func verify(b []byte, want uint32) error {
	if want != 0 && checksum.Of(b) != want {
		return fmt.Errorf("%w: %w", parquet.ErrDamaged, checksum.ErrMismatch)
	}
	return nil
}
