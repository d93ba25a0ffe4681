package traceclient

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

// Size ranks the content of tempod's blocks in a range.
func (c *Client) Size(ctx context.Context, start, end time.Time, limit int) (*traceapi.Size, error) {
	size, err := decodeResponse[traceapi.Size](ctx, c, Request{Method: http.MethodGet, Path: traceapi.SizePath,
		Query: url.Values{"start": {strconv.FormatInt(start.Unix(), 10)}, "end": {strconv.FormatInt(end.Unix(), 10)},
			"limit": {strconv.Itoa(limit)}}})
	for _, ranking := range [][]traceapi.SizeShare{size.Attributes, size.Others, size.Services, size.SpanNames} {
		for i := range ranking {
			printable(&ranking[i].Name, &ranking[i].Service)
		}
	}
	printableAll(size.Missing)
	return size, err
}
