package tracefile

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

var (
	byteOrderMark = []byte("\ufeff")
	// exportStart begins each line of an export, and occurs nowhere inside one: in a string, its quotes are escaped.
	exportStart = []byte(`{"resourceSpans"`)
	errCut      = errors.New("the JSON is cut off")
)

// maxLists bounds the nesting of the lists around documents.
const maxLists = 16

// firstPeek is the size at which the search for the end of a line begins.
const firstPeek = 1 << 10

// documents reads a sequence of JSON objects. Lists around them count as separators, so a list of any length needs
// little memory, and loses only its damaged elements.
type documents struct {
	in      *window
	decoder *decoder
	// line is that of the next byte. indent counts the blanks at its start, and inText is true after them.
	line, indent int
	inText       bool
	lists        []int // the lines at which the open lists begin
}

func (d *documents) position() string { return fmt.Sprintf("line %d", d.line) }

func (d *documents) next(ctx context.Context) (Record, bool) {
	if !d.skipSeparators() {
		if len(d.lists) == 0 {
			return Record{}, false
		}
		r := Record{Where: fmt.Sprintf("line %d", d.lists[0]), Damage: errors.New("the list is cut off")}
		d.lists = nil
		return r, true
	}
	if d.in.peek(1)[0] != '{' {
		return d.skipDamage(ErrFormat, d.line), true
	}
	if r, ok := d.nextExport(); ok {
		return r, true
	}
	var document json.RawMessage
	err := json.NewDecoder(io.LimitReader(&textCutter{in: d.in}, trace.MaxBatchBytes)).Decode(&document)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		before := d.in.peek(int(syntax.Offset) - 1)
		if syntax.Offset > 0 && bytes.ContainsAny(d.in.peek(int(syntax.Offset))[len(before):], "\r\n") {
			err = errCut // in a string
		}
		return d.skipDamage(err, d.line+bytes.Count(before, []byte("\n"))), true
	}
	if err != nil {
		if len(d.in.buf) >= trace.MaxBatchBytes {
			return d.skipDamage(fmt.Errorf("the document is larger than %d bytes", trace.MaxBatchBytes), d.line), true
		}
		return d.skipDamage(errCut, d.line), true
	}
	r := d.decoder.fromJSON(ctx, document)
	r.Where, r.Bytes = d.position(), len(document)+1
	d.advance(len(document))
	return r, true
}

// nextExport reads a sound export that fills its line. ringctl and the Collector write such lines. For any other
// document, the search for its end takes three times as long as its conversion.
func (d *documents) nextExport() (r Record, ok bool) {
	line := d.peekExport()
	if line == nil {
		return r, false
	}
	r = fromOTLPJSON(line)
	if r.Damage != nil {
		return r, false
	}
	r.Where = d.position()
	r.Bytes = len(line) + 1
	d.advance(len(line))
	return r, true
}

// peekExport returns the text from the start of an export to the end of its line, or to the next export. It returns nil
// if no export starts here, or if that text may have a string that must be cut.
func (d *documents) peekExport() []byte {
	if !bytes.Equal(d.in.peek(len(exportStart)), exportStart) {
		return nil
	}
	for size := firstPeek; size <= maxText; size *= 2 {
		text := d.in.peek(size)
		if end := bytes.IndexByte(text, '\n'); end >= 0 {
			text = text[:end]
		}
		if next := bytes.Index(text[1:], exportStart); next >= 0 {
			text = text[:1+next]
		}
		if len(text) < size {
			return bytes.TrimRight(text, " \t\r")
		}
	}
	return nil
}

// advance consumes n bytes and keeps track of the position.
func (d *documents) advance(n int) {
	text := d.in.peek(n)
	if last := bytes.LastIndexByte(text, '\n'); last >= 0 {
		d.line += bytes.Count(text, []byte("\n"))
		d.indent, d.inText, text = 0, false, text[last+1:]
	}
	if !d.inText {
		rest := bytes.TrimLeft(text, " \t")
		d.indent += len(text) - len(rest)
		d.inText = len(rest) > 0
	}
	d.in.drop(n)
}

// skipSeparators consumes what stands between documents, and reports whether anything follows. Files that were joined
// have a byte order mark between them.
func (d *documents) skipSeparators() bool {
	for {
		head := d.in.peek(len(byteOrderMark))
		switch {
		case len(head) == 0:
			return false
		case bytes.Equal(head, byteOrderMark):
			d.in.drop(len(head))
			continue
		case head[0] == 0:
			d.in.drop(1)
			continue
		case head[0] == '[' && len(d.lists) < maxLists:
			d.lists = append(d.lists, d.line)
		case head[0] == ']':
			d.lists = d.lists[:max(len(d.lists)-1, 0)]
		case !bytes.ContainsAny(head[:1], " \t\r\n,"):
			return true
		}
		d.advance(1)
	}
}

// skipDamage consumes a document that has an error in some line, up to the start of the next one.
//
// The search begins at the start of the damaged document and not at the error, because a cut line makes the parser
// take the following line for a part of it. The next document is an export at any position, or a line that opens an
// object or a list and is not indented further: those that are belong to a pretty-printed document.
func (d *documents) skipDamage(why error, errorLine int) Record {
	first, last, indent, start := d.line, d.line, d.indent, d.in.offset
	d.advance(1)
	for {
		head := d.in.peek(len(exportStart))
		if len(head) == 0 || bytes.Equal(head, exportStart) {
			break
		}
		if !d.inText && d.indent <= indent && (head[0] == '{' || head[0] == '[') {
			break
		}
		if head[0] > ' ' {
			last = d.line
		}
		d.advance(1)
	}
	d.lists = nil // their ends may be among the skipped bytes
	r := Record{Where: fmt.Sprintf("line %d", first), Bytes: int(d.in.offset - start), Damage: why}
	if last > first {
		r.Where = fmt.Sprintf("lines %d to %d", first, last)
	}
	switch {
	case errorLine > last:
		r.Damage = errCut
	case errorLine > first:
		r.Damage = fmt.Errorf("%w in line %d", why, errorLine)
	}
	return r
}
