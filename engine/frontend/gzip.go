package frontend

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"net/http"
	"runtime"
	"strconv"
	"strings"
	"sync"

	"github.com/klauspost/compress/flate"
)

const (
	// chunkSize is the length of the text that one goroutine compresses while the next chunk is encoded. The chunks form
	// one gzip stream, as in pigz. Larger chunks hardly compress better.
	chunkSize = 128 << 10
	// maxCompressing bounds the chunks of one response that are compressed at the same time.
	maxCompressing = 4
	// minCompress is the length from which compression is worthwhile: about one packet.
	minCompress = 1400
)

// response sends a response, compressed if the client accepts that. Not safe for concurrent use.
type response struct {
	http.ResponseWriter
	acceptsGzip bool
	started     bool     // the header is sent
	pending     []*chunk // being compressed, oldest first
	sum         uint32   // CRC-32 of the text so far
	size        uint32   // length of the text so far
}

// chunk is a part of the text and its compressed form.
type chunk struct {
	buffer  []byte // memory for text that is encoded chunk by chunk
	text    []byte
	last    bool
	head    []byte // precedes the compressed text
	tail    []byte // follows it
	out     bytes.Buffer
	deflate *flate.Writer
	done    chan struct{}
}

// chunks favours speed: compressing a large response at the default level would take longer than most searches.
var chunks = sync.Pool{New: func() any {
	z, err := flate.NewWriter(nil, flate.BestSpeed)
	if err != nil {
		z = new(flate.Writer)
	}
	return &chunk{deflate: z, done: make(chan struct{}, 1)}
}}

func newChunk() *chunk {
	c := chunks.Get().(*chunk)
	c.head, c.tail, c.last = nil, nil, false
	return c
}

func (c *chunk) free() {
	c.text = nil
	chunks.Put(c)
}

// gzipHeader has no name and no time.
const gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x04\xff"

// compress fills out. Writes to memory cannot fail.
func (c *chunk) compress() {
	c.out.Reset()
	c.out.Write(c.head)
	c.deflate.Reset(&c.out)
	c.deflate.Write(c.text) //nolint:errcheck // memory
	if c.last {
		c.deflate.Close() //nolint:errcheck // memory
	} else {
		c.deflate.Flush() //nolint:errcheck // memory
	}
	c.out.Write(c.tail)
}

// start sets the header.
func (r *response) start(contentType string, compressed bool) {
	h := r.Header()
	h.Set("Content-Type", contentType)
	h.Set("Vary", "Accept-Encoding")
	if compressed {
		h.Set("Content-Encoding", "gzip")
	}
	r.started = true
}

// send sends a complete body.
func (r *response) send(contentType string, body []byte) error {
	compressed := r.acceptsGzip && len(body) >= minCompress
	r.start(contentType, compressed)
	if !compressed {
		_, err := r.Write(body)
		return err
	}
	for {
		c := newChunk()
		c.text = body[:min(len(body), chunkSize)]
		body = body[len(c.text):]
		if err := r.compress(c, len(body) == 0); err != nil || len(body) == 0 {
			return err
		}
	}
}

// compress starts to compress a chunk and sends those that are complete; after the last one it sends everything. The
// caller must not use the chunk afterwards.
func (r *response) compress(c *chunk, last bool) error {
	first := r.size == 0
	if first {
		c.head = []byte(gzipHeader)
	}
	r.sum = crc32.Update(r.sum, crc32.IEEETable, c.text)
	r.size += uint32(len(c.text))
	if c.last = last; last {
		c.tail = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, r.sum), r.size)
	}
	if first && last {
		c.compress()
		defer c.free()
		r.Header().Set("Content-Length", strconv.Itoa(c.out.Len()))
		_, err := r.Write(c.out.Bytes())
		return err
	}
	r.pending = append(r.pending, c)
	go func() {
		c.compress()
		c.done <- struct{}{}
	}()
	allowed := min(maxCompressing, runtime.GOMAXPROCS(0))
	if last {
		allowed = 0
	}
	for len(r.pending) > allowed {
		if err := r.sendOldest(); err != nil {
			return err
		}
	}
	return nil
}

// sendOldest waits for the oldest chunk and sends it.
func (r *response) sendOldest() error {
	c := r.pending[0]
	r.pending = r.pending[1:]
	<-c.done
	_, err := r.Write(c.out.Bytes())
	c.free()
	return err
}

// close waits for the goroutines of a response that ended before its last chunk.
func (r *response) close() {
	for _, c := range r.pending {
		<-c.done
		c.free()
	}
	r.pending = nil
}

// textStream sends a body while it is encoded: the encoder appends to the slices that begin and flush return, and passes
// the rest to end.
type textStream struct {
	response    *response
	contentType string
	memory      responseMemory
	current     *chunk // whose buffer is in use
}

func (s *session) jsonStream(w *response) *textStream {
	return &textStream{response: w, contentType: typeJSON, memory: s.responseMemory()}
}

// begin returns the memory for the first chunk.
func (t *textStream) begin() []byte {
	t.current = newChunk()
	return t.current.buffer[:0]
}

// flush sends a full chunk; call it after each element. Until the first chunk is full, the client can still get an error.
func (t *textStream) flush(b []byte) ([]byte, error) {
	switch {
	case len(b) >= chunkSize:
		return t.sendChunk(b)
	case t.response.started:
		return b, t.cancelled()
	}
	return b, t.memory.reserve(len(b))
}

// cancelled returns an error if the client is gone. The timeout of the query does not end a response that has started,
// because the client has readTimeout to read it.
func (t *textStream) cancelled() error {
	if err := t.memory.ctx.Err(); !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	return nil
}

// sendChunk sends a chunk. With the first one it reserves the memory of those that follow.
func (t *textStream) sendChunk(b []byte) ([]byte, error) {
	if !t.response.started {
		if err := t.memory.reserve(2 * len(b) * (maxCompressing + 1)); err != nil {
			return nil, err
		}
		t.response.start(t.contentType, t.response.acceptsGzip)
	} else if err := t.cancelled(); err != nil {
		return nil, err
	}
	if !t.response.acceptsGzip {
		_, err := t.response.Write(b)
		return b[:0], err
	}
	t.current.buffer, t.current.text = b, b
	if err := t.response.compress(t.current, false); err != nil {
		return nil, err
	}
	return t.begin(), nil
}

// end sends the rest.
func (t *textStream) end(b []byte) error {
	c := t.current
	c.buffer, c.text = b, b
	r := t.response
	switch {
	case !r.started && r.acceptsGzip && len(b) >= minCompress:
		r.start(t.contentType, true)
		return r.compress(c, true)
	case r.started && r.acceptsGzip:
		return r.compress(c, true)
	case !r.started:
		r.start(t.contentType, false)
	}
	_, err := r.Write(b)
	c.free()
	return err
}

// acceptsGzip parses an Accept-Encoding header (RFC 9110, section 12.5.3). gzip may be named or matched by the asterisk,
// and must not have a lower weight than identity.
func acceptsGzip(header string) bool {
	gzip, identity, others := -1.0, 0.0, 0.0
	for option := range strings.SplitSeq(header, ",") {
		name, parameter, _ := strings.Cut(option, ";")
		weight := 1.0
		if q, ok := strings.CutPrefix(strings.ToLower(strings.TrimSpace(parameter)), "q="); ok {
			var err error
			if weight, err = strconv.ParseFloat(q, 64); err != nil {
				weight = 0
			}
		}
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "gzip", "x-gzip":
			gzip = weight
		case "identity":
			identity = weight
		case "*":
			others = weight
		}
	}
	if gzip < 0 {
		gzip = others
	}
	return gzip > 0 && gzip >= identity
}
