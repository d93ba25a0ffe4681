package query

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// AddGaps records what could not be queried.
func (r *Response) AddGaps(gaps ...gap.Gap) { r.Missing = append(r.Missing, gaps...) }

// Gaps returns everything that the response or its result lacks because data could not be read or kept.
func (r *Response) Gaps() []gap.Gap {
	var partial []gap.Gap
	switch {
	case r.Search != nil:
		partial = r.Search.Partial
	case r.Metrics != nil:
		partial = r.Metrics.Partial
	case r.Tags != nil:
		partial = r.Tags.Partial
	case r.TagValues != nil:
		partial = r.TagValues.Partial
	}
	return slices.Concat(r.Missing, partial)
}

// SetUnconfirmed records why a replica may lack acknowledged spans.
func (r *Response) SetUnconfirmed(why error) {
	g := gap.FromError(gap.Unconfirmed, "", why)
	r.Incomplete = gap.Gap{Code: g.Code, Text: g.Text}
}

// Unconfirmed returns why the replica that responded may lack acknowledged spans. Unlike other gaps, this one can be
// closed by querying another replica.
func (r *Response) Unconfirmed() (_ gap.Gap, ok bool) { return r.Incomplete, r.Incomplete.Text != "" }
