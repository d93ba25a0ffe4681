package enginetest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestSpansAtOtherPortsAreSentOn(t *testing.T) {
	t.Parallel()
	n := single(t, t.TempDir(), "")
	n.launch()
	n.ready()
	for _, port := range []string{"http", "grpc"} {
		_, err := dialOTLP(t, n.addr(port)).Export(t.Context(), export())
		if want := "otlp-grpc=" + n.addr("otlp-grpc"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("gRPC to the port %s: got %v, want %s", port, err, want)
		}
		resp, err := http.Post("http://"+n.addr(port)+"/v1/traces", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		text, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if want := "otlp-http=" + n.addr("otlp-http"); !strings.Contains(string(text), want) {
			t.Errorf("HTTP to the port %s: got %q, want %s", port, text, want)
		}
	}
}
