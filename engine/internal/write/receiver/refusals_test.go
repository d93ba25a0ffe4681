package receiver

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/internal/testing/await"
)

// unknownCompressor names a compression that only the client has.
type unknownCompressor struct{}

func (unknownCompressor) Type() string { return "brotli" }

func (unknownCompressor) Do(w io.Writer, p []byte) error {
	_, err := w.Write(p)
	return err
}

func TestUnknownCompressionIsCounted(t *testing.T) {
	r := startReceiver(t, Config{}, new(sinkStub).push)
	compressor := grpc.WithCompressor(unknownCompressor{}) //nolint:staticcheck // a registered one would be known to the server too
	conn, err := grpc.NewClient(r.Addr(OTLPGRPC).String(), grpc.WithTransportCredentials(insecure.NewCredentials()), compressor)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := coltrace.NewTraceServiceClient(conn).Export(t.Context(), sampleExport()); status.Code(err) != codes.Unimplemented {
		t.Fatalf("got %v, want Unimplemented", err)
	}
	await.Until(t, "the refusal is counted", func() error {
		if got := testutil.ToFloat64(r.refusals.total.WithLabelValues("otlp", "grpc", "Unimplemented")); got != 1 {
			return fmt.Errorf("got %v refusals, want 1", got)
		}
		return nil
	})
}

// The sender reads the response only after it has sent far more than the buffers of the kernel take.
func TestSenderOfAHugeExportLearnsTheReason(t *testing.T) {
	r := startReceiver(t, Config{}, (&sinkStub{}).push)
	chunk := make([]byte, 1<<20)
	for path, want := range map[string]int{"/v1/traces": http.StatusRequestEntityTooLarge, "/v2": http.StatusNotFound} {
		conn, err := net.Dial("tcp", r.Addr(OTLPHTTP).String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		const chunks = 170
		_, err = fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n",
			path, typeProtobuf, chunks*len(chunk))
		for i := 0; i < chunks && err == nil; i++ {
			_, err = conn.Write(chunk)
		}
		if err != nil {
			t.Fatalf("%s: got %v, want to send the whole export", path, err)
		}
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil || response.StatusCode != want {
			t.Fatalf("%s: got %v and the error %v, want the status %d", path, response, err, want)
		}
		response.Body.Close()
	}
}
