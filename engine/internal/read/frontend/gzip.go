package frontend

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"
)

const (
	// chunkSize is the length of the text that is encoded before it is sent.
	chunkSize = 128 << 10
	// minCompress is the length from which compression is worthwhile: about one packet.
	minCompress = 1400
)

// response sends a response, compressed if the client accepts that. Not safe for concurrent use.
type response struct {
	http.ResponseWriter
	acceptsGzip bool
	started     bool         // the header is sent
	zip         *gzip.Writer // nil without compression
}

// zippers favours speed: compressing a large response at the default level would take longer than most searches.
var zippers = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // only a wrong level is an error
	return z
}}

// write sends a part of the body. The first one sets the header, and decides on compression by its length.
func (r *response) write(contentType string, text []byte) (err error) {
	if h := r.Header(); !r.started {
		h.Set("Content-Type", contentType)
		h.Set("Vary", "Accept-Encoding")
		if r.acceptsGzip && len(text) >= minCompress {
			h.Set("Content-Encoding", "gzip")
			r.zip, _ = zippers.Get().(*gzip.Writer)
			r.zip.Reset(r.ResponseWriter)
		}
		r.started = true
	}
	if r.zip != nil {
		_, err = r.zip.Write(text)
	} else {
		_, err = r.Write(text)
	}
	return err
}

// send sends a complete body, or its last part.
func (r *response) send(contentType string, text []byte) error {
	if err := r.write(contentType, text); err != nil || r.zip == nil {
		return err
	}
	err := r.zip.Close()
	r.zip.Reset(nil)
	zippers.Put(r.zip)
	r.zip = nil
	return err
}

// textStream sends a body while it is encoded: the encoder appends to the slice that flush returns, and passes the rest
// to end.
type textStream struct {
	response    *response
	contentType string
	memory      responseMemory
}

func (s *session) jsonStream(w *response) *textStream {
	return &textStream{response: w, contentType: typeJSON, memory: s.responseMemory()}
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

// sendChunk sends a chunk. With the first one it reserves the memory of those that follow, and of their compression.
func (t *textStream) sendChunk(b []byte) (_ []byte, err error) {
	if t.response.started {
		err = t.cancelled()
	} else {
		err = t.memory.reserve(4 * len(b))
	}
	if err != nil {
		return nil, err
	}
	return b[:0], t.response.write(t.contentType, b)
}

// end sends the rest.
func (t *textStream) end(b []byte) error { return t.response.send(t.contentType, b) }

// acceptsGzip parses an Accept-Encoding header (RFC 9110, section 12.5.3). gzip may be named or matched by the asterisk,
// and must not have a lower weight than identity.
func acceptsGzip(header string) bool {
	gzip := -1.0
	identity := 0.0
	others := 0.0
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
