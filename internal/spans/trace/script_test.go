package trace

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/script"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/prototext"
)

func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		return func(args []string) string { return run(t, args[0], args[1:]) }
	})
}

func run(t *testing.T, command string, args []string) string {
	input := ""
	if len(args) > 0 {
		input = args[len(args)-1]
	}
	switch command {
	case "batch":
		return describe(parseText(t, input))
	case "hex":
		raw, err := hex.DecodeString(strings.Join(strings.Fields(input), ""))
		if err != nil {
			t.Fatal(err)
		}
		return describe(raw)
	case "tojson":
		o := JSONOptions{Base64IDs: slices.Contains(args, "base64"), EnumNames: slices.Contains(args, "names"), Batches: slices.Contains(args, "batches")}
		text, err := AppendJSON(nil, parseText(t, input), o)
		return result(string(text), err)
	case "fromjson":
		raw, err := FromJSON(nil, []byte(input))
		if err != nil {
			return err.Error()
		}
		text, err := AppendJSON(nil, raw, JSONOptions{})
		return result(string(text), err)
	case "id":
		id, err := ParseID(input)
		return result(fmt.Sprintf("%s token %d", id, Token("single-tenant", id)), err)
	}
	t.Fatalf("unknown command %q", command)
	return ""
}

func result(s string, err error) string {
	if err != nil {
		return err.Error()
	}
	return s
}

func parseText(t *testing.T, input string) []byte {
	var d tracepb.TracesData
	if err := prototext.Unmarshal([]byte(input), &d); err != nil {
		t.Fatalf("%v\n%s", err, input)
	}
	return mustMarshal(t, &d)
}

func describe(raw []byte) string {
	var b Batch
	if err := b.ResetChecked(raw); err != nil {
		return err.Error()
	}
	s := fmt.Sprintf("%d spans, %d traces, %d rejected\n", b.Spans(), b.Traces(), b.Rejected())
	for t := range b.Traces() {
		s += fmt.Sprintf("%s: %d spans, %d bytes\n", b.TraceID(t), b.TraceSpans(t), b.TraceBytes(t))
	}
	for _, bad := range b.Bad() {
		s += fmt.Sprintf("%s (%s)\n", bad, bad.Reason)
	}
	return s
}
