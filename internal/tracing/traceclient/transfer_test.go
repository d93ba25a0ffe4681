package traceclient

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/internal/spans/trace"
)

// distant is a server that responds only when all goroutines wait for it. That is one round trip.
type distant struct {
	respond  func(w http.ResponseWriter, r *http.Request)
	requests chan func()
}

func (d *distant) RoundTrip(r *http.Request) (*http.Response, error) {
	w, done := httptest.NewRecorder(), make(chan struct{})
	d.requests <- func() {
		w.Header().Set("Content-Type", typeOTLP)
		d.respond(w, r)
		close(done)
	}
	<-done
	return w.Result(), nil
}

// serve runs a transfer, and returns the number of requests in each round trip. It responds to the newest first.
func (d *distant) serve(transfer func(*Client) error) (rounds []int, err error) {
	d.requests = make(chan func())
	done := make(chan error)
	go func() { done <- transfer(New(Config{URLs: []string{"http://server"}, Transport: d})) }()
	for {
		var round []func()
		select {
		case err := <-done:
			return rounds, err
		case first := <-d.requests:
			round = append(round, first)
		}
		for more := true; more; {
			synctest.Wait()
			select {
			case next := <-d.requests:
				round = append(round, next)
			default:
				more = false
			}
		}
		for _, respond := range slices.Backward(round) {
			respond()
		}
		rounds = append(rounds, len(round))
	}
}

// oneSpan returns a trace whose span has a name of some bytes.
func oneSpan(id trace.ID, size int) []byte {
	var b trace.Builder
	b.SetResource(&trace.Group{})
	b.SetScope(&trace.Group{})
	b.AddSpan(&trace.Span{TraceID: id, SpanID: trace.SpanID{1}, Name: []byte(strings.Repeat("x", size))})
	return b.Append(nil)
}

// serveMany returns up to n traces, and leaves the second one to a lookup.
func serveMany(w http.ResponseWriter, r *http.Request, n int) {
	if n == 0 {
		http.NotFound(w, r)
	}
	texts := strings.Split(r.URL.Query().Get("ids"), ",")
	for i, text := range texts[:min(n, len(texts))] {
		var otlp []byte
		if id, _ := trace.ParseID(text); i != 1 {
			otlp = oneSpan(id, 10)
		}
		_, _ = w.Write(protowire.AppendBytes(protowire.AppendTag(nil, fieldTrace, protowire.BytesType), otlp))
	}
}

func TestExportHidesRoundTripsAndKeepsItsOrder(t *testing.T) {
	for _, c := range []struct {
		traces, firstSize int
		atOnce            int // the traces that the server returns for one request; 0 is Tempo
		want              []int
	}{{72, 10, 0, []int{1, 8, 32, 32}}, {24, smallTrace, 0, []int{1, 8, 8, 8}}, {72, 10, 40, []int{1, 2, 1}}} {
		synctest.Test(t, func(t *testing.T) {
			var ids []trace.ID
			for i := range c.traces {
				ids = append(ids, trace.ID{byte(i + 1)})
			}
			server := &distant{respond: func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Has("ids") {
					serveMany(w, r, c.atOnce)
					return
				}
				id, _ := trace.ParseID(path.Base(r.URL.Path))
				size := 10
				if id == ids[0] {
					size = c.firstSize
				}
				_, _ = w.Write(protowire.AppendBytes(protowire.AppendTag(nil, fieldTrace, protowire.BytesType),
					oneSpan(id, size)))
			}}
			var out strings.Builder
			rounds, err := server.serve(func(c *Client) error {
				return (&Exporter{Client: c, Out: &out}).IDs(t.Context(), ids)
			})
			lines := slices.Collect(strings.Lines(out.String()))
			if err != nil || !slices.Equal(rounds, c.want) || len(lines) != len(ids) {
				t.Fatalf("got %d traces in the round trips %v and %v, want %d in %v", len(lines), rounds, err, len(ids), c.want)
			}
			for i, line := range lines {
				if !strings.Contains(line, ids[i].String()) {
					t.Errorf("line %d is not trace %s", i, ids[i])
				}
			}
		})
	}
}

func TestImportHidesRoundTripsAndCountsWhatIsStored(t *testing.T) {
	const spans = 31 // each fills a request
	for name, c := range map[string]struct {
		status func(trace int, now, lastStored time.Time) int // 0 stores the span
		want   string
	}{
		"a free receiver": {func(int, time.Time, time.Time) int { return 0 }, "31 spans, at most 8 at once, status 0"},
		"one request in 10 s": {func(trace int, now, lastStored time.Time) int {
			if trace > 10 && now.Sub(lastStored) < 10*time.Second {
				return http.StatusTooManyRequests
			}
			return 0
		}, "31 spans, at most 8 at once, status 0"},
		"an error": {func(trace int, _, _ time.Time) int {
			if trace == 16 {
				return http.StatusForbidden
			}
			return 0
		}, "22 spans, at most 8 at once, status 403"},
	} {
		synctest.Test(t, func(t *testing.T) {
			stored, last := 0, time.Now()
			server := &distant{respond: func(w http.ResponseWriter, r *http.Request) {
				var batch trace.Batch
				body, err := io.ReadAll(r.Body)
				if err := cmp.Or(err, batch.Reset(body)); err != nil {
					t.Error(err)
				}
				if status := c.status(int(batch.TraceID(0)[0]), time.Now(), last); status != 0 {
					w.WriteHeader(status)
					return
				}
				stored, last = stored+batch.Spans(), time.Now()
			}}
			var im Importer
			rounds, err := server.serve(func(c *Client) error {
				im.Client = c
				for i := range spans {
					if err := im.Add(t.Context(), oneSpan(trace.ID{byte(i + 1)}, batchBytes*2/3), 0); err != nil {
						return err
					}
				}
				return im.Flush(t.Context())
			})
			got := fmt.Sprintf("%d spans, at most %d at once, status %d", stored, slices.Max(rounds), Status(err))
			if got != c.want || im.Done.Spans != stored || rounds[0] != 1 {
				t.Errorf("%s: got %s, of which %d are counted, in the round trips %v, want %s", name, got, im.Done.Spans,
					rounds, c.want)
			}
		})
	}
}
