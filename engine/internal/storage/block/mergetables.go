package block

import (
	"cmp"
	"context"

	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/support/pause"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// tableMerger merges resources and scopes. Short-lived processes have a resource for each request, so it encodes new
// ones as soon as they fill a row group, and remembers only their hashes.
type tableMerger struct {
	out     *tableEncoder
	numbers [2]groupset.Numbering // by table
	pending [2]groupset.Set       // the entries that are not encoded yet
	err     error                 // of out
}

// mergeTables writes resources.parquet, and notes the new numbers of the entries of each input.
func (m *merger) mergeTables() (err error) {
	t := tableMerger{out: newTableEncoder(m.w)}
	for _, in := range m.inputs {
		ofInput := in.b.wrapError(ResourcesName, t.addInput(m.ctx, in))
		if err := cmp.Or(ofInput, t.err); err != nil {
			return err
		}
	}
	last := tablesOf([2]groupset.List{t.pending[resourceTable].List(), t.pending[scopeTable].List()})
	m.services, m.serviceDict, err = t.out.finish(m.w, m.out, last)
	return err
}

func (t *tableMerger) addInput(ctx context.Context, in *mergeInput) error {
	f, err := in.b.fetchTables(ctx, resourceTable)
	if err != nil {
		return err
	}
	for g := range f.Groups {
		if err := pause.Point(ctx); err != nil {
			return err
		}
		err := f.eachEntry(f.rowsOf(g), func(table int, entry trace.Group) {
			in.remap[table] = append(in.remap[table], t.add(table, &entry))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// add returns the number of an entry in the output.
func (t *tableMerger) add(table int, entry *trace.Group) uint32 {
	number, isNew := t.numbers[table].Of(entry)
	if !isNew {
		return number
	}
	pending := &t.pending[table]
	if table == resourceTable && pending.Bytes() >= tableGroupBytes { // scopes wait, because they follow all resources
		t.err = cmp.Or(t.err, t.out.addResources(pending.Take()))
	}
	pending.Append(entry)
	return number
}
