package receiver

import (
	"fmt"
	"io"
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
