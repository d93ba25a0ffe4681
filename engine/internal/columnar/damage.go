package columnar

import (
	"context"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Damage records the rows that segments cannot read for one request. A segment that finds unreadable rows adds them and
// fails; the request is then evaluated again without them. So damage costs a result only the rows that it concerns.
// Damage is safe for concurrent use. A nil Damage records nothing, and every error is final.
type Damage struct {
	mu    sync.Mutex
	lost  map[Segment]Bitmap
	gaps  []gap.Gap
	grown bool

	outer *Damage // gets the gaps of a tolerant Damage
}

type damageKey struct{}

// WithDamage returns a context whose reads record damage in d.
func WithDamage(ctx context.Context, d *Damage) context.Context {
	return context.WithValue(ctx, damageKey{}, d)
}

// DamageFrom returns the Damage of ctx, or nil.
func DamageFrom(ctx context.Context) *Damage {
	d, _ := ctx.Value(damageKey{}).(*Damage)
	return d
}

// Tolerant returns a Damage for reads whose caller handles missing values itself: it treats all damage as known. Its
// gaps are added to d as well.
func (d *Damage) Tolerant() *Damage {
	if d == nil {
		return nil
	}
	return &Damage{outer: d}
}

// AddError records that rows [from, to) of a segment cannot be read. The gap keeps the cause. It returns whether the
// caller should go on as if these rows had no values. Otherwise the caller must fail, because the request will be
// evaluated again.
func (d *Damage) AddError(s Segment, from, to int, why error) bool {
	if d == nil {
		return false
	}
	d.addGap(gap.FromError(gap.Unreadable, "", why))
	d.mu.Lock()
	defer d.mu.Unlock()
	b := d.lost[s]
	if b == nil {
		if d.lost == nil {
			d.lost = map[Segment]Bitmap{}
		}
		b = NewBitmap(s.Info().Rows)
		d.lost[s] = b
	}
	if int(b.CountRange(uint32(from), uint32(to))) == to-from {
		return true
	}
	b.SetRange(uint32(from), uint32(to))
	d.grown = d.grown || d.outer == nil
	return d.outer != nil
}

// addGap records what is missing in the result.
func (d *Damage) addGap(what gap.Gap) {
	if d == nil {
		return
	}
	d.outer.addGap(what)
	d.mu.Lock()
	defer d.mu.Unlock()
	if !slices.Contains(d.gaps, what) {
		d.gaps = append(d.gaps, what)
	}
}

// Lost returns the unreadable rows of a segment, nil for none. The caller does not change them.
func (d *Damage) Lost(s Segment) Bitmap {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lost[s].Clone()
}

// Grown reports whether rows were added since the last call, so that the request must be evaluated again.
func (d *Damage) Grown() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	grown := d.grown
	d.grown = false
	return grown
}

// Missing returns the texts of [Damage.Gaps].
func (d *Damage) Missing() []string { return gap.Texts(d.Gaps()) }

// Gaps returns what is missing in the result, each gap once.
func (d *Damage) Gaps() []gap.Gap {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.gaps)
}
