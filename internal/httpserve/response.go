package httpserve

import (
	"bytes"
	"cmp"
	"net"
	"net/http"
	"strconv"
	"time"
)

// response collects a response of a [postLoop], so that one write sends it.
type response struct {
	header     http.Header
	code       int
	body, wire bytes.Buffer
	deadline   time.Time

	date   []byte // the field with that name
	second int64  // of date
}

func (r *response) reset(deadline time.Time) {
	clear(r.header)
	r.body.Reset()
	r.code, r.deadline = 0, deadline
}

// Header implements [http.ResponseWriter].
func (r *response) Header() http.Header { return r.header }

// WriteHeader implements [http.ResponseWriter].
func (r *response) WriteHeader(code int) { r.code = cmp.Or(r.code, code) }

// Write implements [http.ResponseWriter].
func (r *response) Write(p []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	return r.body.Write(p)
}

// SetWriteDeadline serves [http.ResponseController].
func (r *response) SetWriteDeadline(t time.Time) error {
	r.deadline = t
	return nil
}

// framing names the fields that send decides, whatever the handler has set.
var framing = map[string]bool{"Content-Length": true, "Transfer-Encoding": true}

func (r *response) send(c net.Conn) error {
	r.WriteHeader(http.StatusOK)
	r.wire.Reset()
	b := strconv.AppendInt(append(r.wire.AvailableBuffer(), "HTTP/1.1 "...), int64(r.code), 10)
	b = append(append(b, ' '), http.StatusText(r.code)...)
	if r.header["Date"] == nil {
		b = append(b, r.currentDate()...)
	}
	b = strconv.AppendInt(append(b, "\r\nContent-Length: "...), int64(r.body.Len()), 10)
	r.wire.Write(append(b, "\r\n"...))
	_ = r.header.WriteSubset(&r.wire, framing) // a buffer has no errors
	r.wire.WriteString("\r\n")
	r.wire.Write(r.body.Bytes())
	if err := c.SetWriteDeadline(r.deadline); err != nil {
		return err
	}
	_, err := c.Write(r.wire.Bytes())
	return err
}

func (r *response) currentDate() []byte {
	if now := time.Now(); now.Unix() != r.second {
		r.date, r.second = now.UTC().AppendFormat([]byte("\r\nDate: "), http.TimeFormat), now.Unix()
	}
	return r.date
}
