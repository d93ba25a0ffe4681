package backup

import (
	"testing"

	"github.com/ringctl/ringctl/engine/internal/storage/tracemarks"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

func TestRefusalsAreRestoredUntilTheyExpire(t *testing.T) {
	w, ids := newWorld(t, 1), []trace.ID{{7}}
	tenantID := w.blocks[0].Tenant
	expect := func(want int) *tracemarks.Marks {
		t.Helper()
		w.prune()
		restored := tracemarks.NewStore(w.restored(""), quiet)
		marks, err := restored.Current(t.Context(), tenantID)
		w.must(err)
		got, err := restored.Refused(t.Context(), tenantID, ids)
		if err != nil || len(got) != want || marks.HasRefusals() != (want > 0) {
			t.Errorf("got %v, the flag %t and %v, want %d refusals", got, marks.HasRefusals(), err, want)
		}
		return marks
	}
	w.must(w.marks().Refuse(t.Context(), tenantID, ids))
	w.backUp(Options{}, "copied 1 lost 0 missing 0")
	marks := expect(1)
	w.must(w.marks().ExpireRefusals(t.Context(), tenantID, marks, w.now.Add(year)))
	w.backUp(Options{}, "copied 0 lost 0 missing 0")
	expect(0)
}
