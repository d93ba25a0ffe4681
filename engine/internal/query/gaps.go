package query

import (
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// AddGaps records what could not be queried.
func (r *Response) AddGaps(gaps ...gap.Gap) {
	r.Lacks = append(r.Lacks, gaps...)
	r.Missing = append(r.Missing, gap.Texts(gaps)...)
}

// AllGaps returns everything that the response or its result lacks because data could not be read or kept.
func (r *Response) AllGaps() []gap.Gap {
	var partial []string
	var lacks []gap.Gap
	switch {
	case r.Search != nil:
		partial, lacks = r.Search.Partial, r.Search.Lacks
	case r.Metrics != nil:
		partial, lacks = r.Metrics.Partial, r.Metrics.Lacks
	case r.Tags != nil:
		partial, lacks = r.Tags.Partial, r.Tags.Lacks
	case r.TagValues != nil:
		partial, lacks = r.TagValues.Partial, r.TagValues.Lacks
	}
	return append(gap.Match(r.Missing, r.Lacks), gap.Match(partial, lacks)...)
}

// Gaps returns the texts of [Response.AllGaps].
func (r *Response) Gaps() []string { return gap.Texts(r.AllGaps()) }

// SetUnconfirmed records why a replica may lack acknowledged spans.
func (r *Response) SetUnconfirmed(why error) {
	g := gap.FromError(gap.Unconfirmed, "", why)
	r.Incomplete, r.IncompleteCode = g.Text, g.Code
}

// Unconfirmed returns why the replica that responded may lack acknowledged spans. Unlike other gaps, this one can be
// closed by querying another replica.
func (r *Response) Unconfirmed() (_ gap.Gap, ok bool) {
	g := gap.Gap{Code: r.IncompleteCode, Text: r.Incomplete}
	if g.Code == gap.Unknown { // an older node
		g.Code = gap.Unconfirmed
		if g.Text == OtherView {
			g.Code = gap.OtherView
		}
	}
	return g, r.Incomplete != ""
}
