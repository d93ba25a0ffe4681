package tracefile

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func TestLongTextIsCutAndCostsNoOtherSpan(t *testing.T) {
	testsize.NotShort(t)
	const span = `{"traceId":"0102030405060708090a0b0c0d0e0f10","spanId":"0102030405060708","name":"`
	const start, end = `{"resourceSpans":[{"scopeSpans":[{"spans":[` + span, `"}]}]}]}` + "\n"
	for _, unit := range []string{"x", `abcdefgh€\"\u00e4\\`} {
		long := strings.Repeat(unit, 2*maxText/len(unit))
		file := io.MultiReader(strings.NewReader(start), strings.NewReader(long),
			strings.NewReader(`"},`+span+"small"+end+start+"next"+end))
		var spans []int
		for r, err := range Read(t.Context(), file) {
			var batch trace.Batch
			if err != nil || r.Damage != nil || batch.Reset(r.OTLP) != nil || len(r.OTLP) > maxText*9/8 {
				t.Fatalf("%s: got %d bytes, %v and %v, want a sound record with a cut name", unit, len(r.OTLP), err, r.Damage)
			}
			spans = append(spans, batch.Spans())
		}
		if !slices.Equal(spans, []int{2, 1}) {
			t.Errorf("%s: got records with %v spans, want 2 and 1", unit, spans)
		}
	}
}
