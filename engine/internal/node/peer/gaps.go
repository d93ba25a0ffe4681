package peer

import (
	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// encodeGaps returns the codes and causes of texts, which are sent apart so that older nodes can read them.
func encodeGaps(texts []string, gaps []gap.Gap) (out []*peerpb.Gap) {
	for i, g := range gap.Match(texts, gaps) {
		if g.Code != gap.Unknown {
			out = append(out, &peerpb.Gap{Code: uint32(g.Code), Text: uint32(i), Cause: validText(g.Cause)})
		}
	}
	return out
}

// decodeGaps ignores an entry without a text. That loses nothing, since the texts alone make a result partial.
func decodeGaps(texts []string, encoded []*peerpb.Gap) (out []gap.Gap) {
	for _, g := range encoded {
		if int64(g.GetText()) < int64(len(texts)) {
			out = append(out, gap.Gap{Code: gap.Code(g.GetCode()), Text: texts[g.GetText()], Cause: g.GetCause()})
		}
	}
	return out
}
