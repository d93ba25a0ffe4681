package receiver

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// exportOfSize returns an export of a little more than size bytes, and its encoding.
func exportOfSize(t *testing.T, size int) (*coltrace.ExportTraceServiceRequest, []byte) {
	t.Helper()
	export := sampleExport()
	export.ResourceSpans[0].ScopeSpans[0].Spans[0].Name = strings.Repeat("x", size)
	raw, err := proto.Marshal(export)
	if err != nil {
		t.Fatal(err)
	}
	return export, raw
}

// sendHTTP returns the status, the header and the body of the response.
func sendHTTP(t *testing.T, url, contentType, encoding string, body []byte) (int, http.Header, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Content-Type": {contentType}, "Content-Encoding": {encoding}}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, resp.Header, string(text)
}

func compress(t *testing.T, format string, raw []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	switch format {
	case "snappy block":
		return snappy.Encode(nil, raw)
	case "gzip":
		w = gzip.NewWriter(&out)
	case "zlib", "deflate":
		w = zlib.NewWriter(&out)
	case "zstd":
		w, _ = zstd.NewWriter(&out)
	case "lz4":
		w = lz4.NewWriter(&out)
	default:
		w = snappy.NewBufferedWriter(&out)
	}
	_, err := w.Write(raw)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestEveryCompression(t *testing.T) {
	sink := &sinkStub{answer: Outcome{Accepted: 1, Message: "a response to compress"}}
	r := startReceiver(t, Config{MaxMessage: 1 << 20}, sink.push)
	export, raw := exportOfSize(t, 200_000)
	large, rawLarge := exportOfSize(t, 1<<20)
	formats := []string{"gzip", "zlib", "deflate", "zstd", "lz4", "snappy", "snappy block", "x-snappy-framed"}
	for _, format := range formats {
		packed := compress(t, format, raw)
		for want, body := range map[int][]byte{200: packed, 400: packed[:len(packed)/2], 413: compress(t, format, rawLarge)} {
			if got, _, text := sendHTTP(t, r.Addr(OTLPHTTP).String()+"/v1/traces", typeProtobuf, strings.Fields(format)[0], body); got != want {
				t.Errorf("%s: status %d %q, want %d", format, got, text, want)
			}
		}
	}
	client := dialGRPC(t, r)
	for _, name := range []string{"gzip", "zstd", "snappy"} {
		if _, err := client.Export(t.Context(), export, grpc.UseCompressor(name)); err != nil {
			t.Errorf("gRPC %s: %v", name, err)
		}
		if _, err := client.Export(t.Context(), large, grpc.UseCompressor(name)); status.Code(err) != codes.ResourceExhausted {
			t.Errorf("gRPC %s above the limit: %v, want ResourceExhausted", name, err)
		}
	}
	for i, got := range sink.got {
		if !proto.Equal(got, export) {
			t.Errorf("export %d has changed", i)
		}
	}
	for labels, want := range map[string]int{"otlp http 400": len(formats), "otlp grpc ResourceExhausted": 3} {
		if got := testutil.ToFloat64(r.refusals.total.WithLabelValues(strings.Fields(labels)...)); int(got) != want {
			t.Errorf("%v refusals of %s were counted, want %d", got, labels, want)
		}
	}
}

func TestOptionsTakeEffect(t *testing.T) {
	options := Options{MaxMessageMiB: 2}
	r := startReceiver(t, Config{MaxMessage: 1 << 20, Endpoints: []Endpoint{
		{Protocol: OTLPGRPC, Address: "127.0.0.1:0", Options: options},
		{Protocol: OTLPHTTP, Address: "127.0.0.1:0", HTTP: HTTPOptions{MaxBody: 1000, TracesPath: "otlp/{a}", Encodings: []string{"zstd"},
			ResponseHeaders: map[string]string{"X-Site": "a"}}},
	}}, new(sinkStub).push)
	large, _ := exportOfSize(t, 3<<19)
	if _, err := dialGRPC(t, r).Export(t.Context(), large); err != nil {
		t.Errorf("an export within max_recv_msg_size_mib: %v", err)
	}
	for _, c := range []struct {
		encoding   string
		size, want int
	}{{"zstd", 1, 200}, {"zstd", 1000, 413}, {"gzip", 1, 400}} {
		_, raw := exportOfSize(t, c.size)
		got, header, text := sendHTTP(t, r.Addr(OTLPHTTP).String()+"/otlp/{a}", typeProtobuf, c.encoding, compress(t, c.encoding, raw))
		if got != c.want || header.Get("X-Site") != "a" {
			t.Errorf("%+v: status %d, %v, %q", c, got, header, text)
		}
	}
}

func TestConnectionsEndAtTheirAge(t *testing.T) {
	e := Endpoint{Protocol: OTLPGRPC, Address: "127.0.0.1:0"}
	e.Options.Keepalive.Server.MaxConnectionAge = 500 * time.Millisecond
	r := startReceiver(t, Config{Endpoints: []Endpoint{e}}, new(sinkStub).push)
	cc, err := grpc.NewClient("passthrough:///"+r.Addr(OTLPGRPC).String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer cc.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := coltrace.NewTraceServiceClient(cc).Export(ctx, sampleExport(), grpc.WaitForReady(true)); err != nil {
		t.Fatal(err)
	}
	if !cc.WaitForStateChange(ctx, connectivity.Ready) {
		t.Error("the connection has outlived max_connection_age")
	}
}

// TestInterruptedExportIsRetried ends the connection in the middle of a body.
func TestInterruptedExportIsRetried(t *testing.T) {
	conn, err := net.Dial("tcp", startReceiver(t, Config{}, new(sinkStub).push).Addr(OTLPHTTP).String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn,
		"POST /v1/traces HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{")
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, " 503 ") {
		t.Errorf("response %q, %v; want 503", line, err)
	}
}

func TestRefusalsAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		r := newRefusals(slog.New(slog.NewTextHandler(&log, nil)), prometheus.NewRegistry())
		for range 11 {
			r.add(source{"otlp", "http"}, "429", "team-a", "too fast")
			time.Sleep(time.Second)
		}
		if got := log.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, `exports=10 tenant=team-a reason="too fast"`) {
			t.Errorf("log:\n%swant a line for the first refusal and one for the next ten", got)
		}
	})
}
