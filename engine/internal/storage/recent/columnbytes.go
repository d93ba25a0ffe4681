package recent

// These limits cut a head of long text or large arrays early. A column is one piece of memory that grows by doubling,
// so a head takes several times the bytes that it counts for. The text may be spread over many columns, such as one for
// each message of a conversation.
const (
	maxColumnBytes  = 24 << 20
	maxColumnsBytes = 2 * maxColumnBytes
)

// Measuring visits every column, which costs too much for each push of a single span. So it waits for measureEvery
// bytes of spans, plus measurePerColumn for each column.
const (
	measureEvery     = 64 << 10
	measurePerColumn = 1 << 10
)

// columnBytes describes the strings and numbers in the columns and tables of a head.
type columnBytes struct {
	largest, total int
	next           int // the value of head.bytes from which they are measured again
}

func (b *columnBytes) isFull() bool { return b.largest >= maxColumnBytes || b.total >= maxColumnsBytes }

func (b *columnBytes) add(sizes ...int) {
	for _, size := range sizes {
		b.largest, b.total = max(b.largest, size), b.total+size
	}
}

// measure updates columnBytes after a push, if that is due.
func (h *head) measure() {
	if h.bytes < h.columnBytes.next {
		return
	}
	b := columnBytes{next: h.bytes + measureEvery + measurePerColumn*len(h.order)}
	b.add(len(h.over.key.Arena), len(h.over.value.dict.Arena), h.resources.Bytes(), h.scopes.Bytes())
	for _, c := range h.fixedColumns() {
		b.add(len(c.dict.Arena))
	}
	for _, c := range h.order {
		b.add(len(c.dict.Arena), 8*len(c.ints))
	}
	h.columnBytes = b
}
