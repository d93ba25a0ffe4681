package recent

import (
	"sync"

	"github.com/ringctl/ringctl/engine/block/parquet"
	"github.com/ringctl/ringctl/engine/trace"
)

// queuedStrings is more than a processor loads at once, and less than fits into its first cache.
const queuedStrings = 64

// stringQueue holds values of attributes until they get their codes together; see [parquet.Prepare]. They refer to the
// bytes of the push or to encoded, so the queue is empty between pushes.
//
// The values of a column keep their order: it becomes unique only in flushStrings, so no value of a unique column
// waits here while a later one passes the queue.
type stringQueue struct {
	n       int
	columns [queuedStrings]*column
	lookups [queuedStrings]parquet.Lookup
	encoded []byte // the values of addMessage
}

// stringQueues spares idle tenants a queue of their own.
var stringQueues = sync.Pool{New: func() any { return new(stringQueue) }}

// addString appends a value to a column, at the latest in the next flushStrings.
func (h *head) addString(c *column, v []byte) {
	if c.unique {
		c.codes = append(c.codes, c.dict.Add(v))
		return
	}
	q := h.strings
	q.columns[q.n], q.lookups[q.n] = c, parquet.Lookup{In: &c.dict, Value: v}
	q.n++
	if q.n == queuedStrings {
		h.flushStrings()
	}
}

// maxEncoded bounds stringQueue.encoded, so that long values are still in the processor's cache at their lookup.
const maxEncoded = 16 << 10

// addMessage is addString for a value as an AnyValue message.
func (h *head) addMessage(c *column, v *trace.Value) {
	q := h.strings
	start := len(q.encoded)
	q.encoded = trace.AppendValue(q.encoded, v)
	h.addString(c, q.encoded[start:])
	if len(q.encoded) > maxEncoded {
		h.flushStrings()
	}
}

func (h *head) flushStrings() {
	q := h.strings
	parquet.Prepare(q.lookups[:q.n])
	for i, c := range q.columns[:q.n] {
		c.codes = append(c.codes, q.lookups[i].Code())
		if len(c.codes) == uniqueSample && !c.uniqueKnown {
			c.uniqueKnown = true
			c.unique = c.dict.Len()*5 > uniqueSample*3
		}
	}
	clear(q.columns[:q.n])
	clear(q.lookups[:q.n])
	q.n, q.encoded = 0, q.encoded[:0]
}
