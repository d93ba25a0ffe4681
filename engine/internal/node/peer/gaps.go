package peer

import (
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// encodeGaps returns the two lists in which a message has its gaps: the texts, and their codes and causes.
func encodeGaps(gaps []gap.Gap) (texts []string, details []*peerpb.Gap) {
	for i, g := range gaps {
		texts = append(texts, validText(g.Text))
		details = append(details, &peerpb.Gap{Code: uint32(g.Code), Text: uint32(i), Cause: validText(g.Cause)})
	}
	return texts, details
}

// decodeGaps returns a gap for each text, so that a result is partial whatever the details say.
func decodeGaps(texts []string, details []*peerpb.Gap) (gaps []gap.Gap) {
	for _, text := range texts {
		gaps = append(gaps, gap.Gap{Text: text})
	}
	for _, d := range details {
		if i := d.GetText(); int64(i) < int64(len(gaps)) {
			gaps[i].Code, gaps[i].Cause = gap.Code(d.GetCode()), d.GetCause()
		}
	}
	return gaps
}
