package peer

import (
	"fmt"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query/metrics"
)

func encodeTallies(tallies []*metrics.Tally) (out []*peerpb.Tally) {
	for _, t := range tallies {
		out = append(out, &peerpb.Tally{
			Side: t.Side, Attribute: []byte(t.Attr), Fingerprints: t.Fingerprints, Counts: t.Counts,
			Dropped: uint32(t.Dropped),
		})
	}
	return out
}

func decodeTallies(tallies []*peerpb.Tally) (out []*metrics.Tally) {
	for _, t := range tallies {
		out = append(out, &metrics.Tally{
			Side: t.GetSide(), Attr: string(t.GetAttribute()), Fingerprints: t.GetFingerprints(), Counts: t.GetCounts(),
			Dropped: uint8(t.GetDropped()),
		})
	}
	return out
}

// checkTallies checks the tallies of a result.
func checkTallies(tallies []*metrics.Tally) error {
	for _, t := range tallies {
		if len(t.Counts) != len(t.Fingerprints) {
			return fmt.Errorf("a tally has %d counts for %d values", len(t.Counts), len(t.Fingerprints))
		}
	}
	return nil
}
