package columnar

import (
	"context"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Unopened stands for a source that could not be opened, so that a list of sources need not leave it out silently.
// A query names it as a gap. Other readers see one segment that may have any trace, and whose reads fail.
type Unopened struct {
	ID  string
	Err error
}

// Name implements Source.
func (u *Unopened) Name() string { return u.ID }

// Segments implements Source.
func (u *Unopened) Segments() []Segment { return []Segment{u} }

// Info implements Segment.
func (u *Unopened) Info() *Info {
	info := &Info{Rows: 1}
	for i := range info.MaxID {
		info.MaxID[i] = 0xff
	}
	return info
}

// Columns implements Segment.
func (u *Unopened) Columns(dst []Column, _ Scope, _ string) []Column { return dst }

// Table implements Segment.
func (u *Unopened) Table(context.Context, Scope) (*Table, error) { return nil, u.Err }

// Traces implements Segment.
func (u *Unopened) Traces(context.Context) (*Traces, error) { return nil, u.Err }

// Find implements Segment.
func (u *Unopened) Find(context.Context, trace.ID, []uint32) ([]uint32, error) { return nil, u.Err }

// Spans implements Segment.
func (u *Unopened) Spans(context.Context, []uint32, func(RawSpan) error) error { return u.Err }
