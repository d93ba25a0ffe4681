package tracefile

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/klauspost/compress/zstd"
	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/plog"
	"go.opentelemetry.io/collector/pdata/pmetric"
	"go.opentelemetry.io/collector/pdata/ptrace"
	"golang.org/x/text/encoding/unicode"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// export returns one span, as the Collector's own code encodes it.
func export(m ptrace.Marshaler, name string) []byte {
	traces := ptrace.NewTraces()
	resource := traces.ResourceSpans().AppendEmpty()
	resource.Resource().Attributes().PutStr("service.name", "shop")
	span := resource.ScopeSpans().AppendEmpty().Spans().AppendEmpty()
	span.SetTraceID(pcommon.TraceID{15: 1})
	span.SetSpanID(pcommon.SpanID{7: 1})
	span.SetName(name)
	span.SetStartTimestamp(1e18)
	span.Attributes().PutStr("body", `{"resourceSpans":[]}`)
	return must(m.MarshalTraces(traces))
}

// otherSignals returns a log record with the IDs of a span, and a metric whose texts have the lengths of these IDs.
func otherSignals(l plog.Marshaler, m pmetric.Marshaler) [][]byte {
	logs, metrics := plog.NewLogs(), pmetric.NewMetrics()
	record := logs.ResourceLogs().AppendEmpty().ScopeLogs().AppendEmpty().LogRecords().AppendEmpty()
	record.SetTimestamp(1e18)
	record.SetTraceID(pcommon.TraceID{15: 1})
	record.SetSpanID(pcommon.SpanID{7: 1})
	record.SetFlags(1)
	metric := metrics.ResourceMetrics().AppendEmpty().ScopeMetrics().AppendEmpty().Metrics().AppendEmpty()
	metric.SetName("http.server.load")
	metric.SetDescription("the load")
	metric.SetEmptySum().DataPoints().AppendEmpty().SetTimestamp(1e18)
	return [][]byte{must(l.MarshalLogs(logs)), must(m.MarshalMetrics(metrics))}
}

var encoder = must(zstd.NewWriter(nil))

func zstdOf(b []byte) []byte { return encoder.EncodeAll(b, nil) }
func same(b []byte) []byte   { return b }
func line(b []byte) []byte   { return append(slices.Clone(b), '\n') }
func framed(b []byte) []byte { return append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...) }

func gzipOf(b []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	must(w.Write(b))
	must(0, w.Close())
	return out.Bytes()
}

func pretty(b []byte) []byte {
	var out bytes.Buffer
	must(0, json.Indent(&out, b, "", "  "))
	return line(out.Bytes())
}

func utf16(order unicode.Endianness) func([]byte) []byte {
	return func(b []byte) []byte { return must(unicode.UTF16(order, unicode.UseBOM).NewEncoder().Bytes(b)) }
}

// layout is a way to store a sequence of exports.
type layout struct {
	proto, text bool
	each        func([]byte) []byte
}

var layouts = map[string]layout{
	"lines":            {text: true, each: line},
	"CRLF":             {text: true, each: func(b []byte) []byte { return line(append(b, '\r')) }},
	"pretty":           {text: true, each: pretty},
	"joined with BOMs": {text: true, each: func(b []byte) []byte { return append([]byte("\ufeff"), line(b)...) }},
	"framed JSON":      {each: framed},
	"zstd JSON":        {each: func(b []byte) []byte { return framed(zstdOf(b)) }},
	"protobuf":         {proto: true, each: framed},
	"zstd protobuf":    {proto: true, each: func(b []byte) []byte { return framed(zstdOf(b)) }},
}

func (l layout) export(name string) []byte {
	if l.proto {
		return l.each(export(&ptrace.ProtoMarshaler{}, name))
	}
	return l.each(export(&ptrace.JSONMarshaler{}, name))
}

func (l layout) otherSignals() []byte {
	others := otherSignals(&plog.JSONMarshaler{}, &pmetric.JSONMarshaler{})
	if l.proto {
		others = otherSignals(&plog.ProtoMarshaler{}, &pmetric.ProtoMarshaler{})
	}
	return slices.Concat(l.each(others[0]), l.each(others[1]))
}

// summary has a word for each record of a file: the name of its first span, "other" or "damage".
func summary(t *testing.T, file io.Reader) string {
	var words []string
	for r, err := range Read(t.Context(), file) {
		switch {
		case err != nil:
			words = append(words, "error")
		case r.Damage != nil:
			words = append(words, "damage")
		case r.OtherSignal:
			words = append(words, "other")
		default:
			traces := must((&ptrace.ProtoUnmarshaler{}).UnmarshalTraces(r.OTLP))
			words = append(words, traces.ResourceSpans().At(0).ScopeSpans().At(0).Spans().At(0).Name())
		}
	}
	return strings.Join(words, " ")
}

func TestLayouts(t *testing.T) {
	wrappers := map[string]func([]byte) []byte{
		"plain": same, "gzip": gzipOf, "zstd": zstdOf,
		"zstd in gzip":   func(b []byte) []byte { return gzipOf(zstdOf(b)) },
		"zstd in frames": func(b []byte) []byte { return append(zstdOf(b[:50]), zstdOf(b[50:])...) },
		"zeros, zstd":    func(b []byte) []byte { return append(make([]byte, 99), zstdOf(b)...) },
		"one zero":       func(b []byte) []byte { return append([]byte{0}, b...) },
		"zeros around":   func(b []byte) []byte { return slices.Concat(make([]byte, 3*chunk+1), b, make([]byte, 9)) },
		"UTF-16LE":       utf16(unicode.LittleEndian),
		"UTF-16BE":       utf16(unicode.BigEndian),
	}
	large := strings.Repeat("ü", chunk)
	for name, l := range layouts {
		for wrapping, wrap := range wrappers {
			if strings.HasPrefix(wrapping, "UTF") && !l.text {
				continue
			}
			file := wrap(slices.Concat(l.export("a"), l.otherSignals(), l.export(large), l.export("b")))
			got := strings.Replace(summary(t, iotest.HalfReader(bytes.NewReader(file))), large, "large", 1)
			if want := "a other other large b"; got != want {
				t.Errorf("%s, %s: got %.80q, want %q", name, wrapping, got, want)
			}
		}
	}
}

// TestCutCostsOneRecord cuts a record at every byte, at the start, in the middle and at the end of a file.
func TestCutCostsOneRecord(t *testing.T) {
	testsize.NotShort(t)
	for name, l := range layouts {
		a, b, victim := l.export("a"), l.export("b"), l.export("x")
		first := len(victim) - len(bytes.TrimPrefix(victim, []byte("\ufeff"))) + 1
		if !l.text {
			first = lengthBytes // a shorter rest may be all zeros
		}
		for at := first; at < len(bytes.TrimRight(victim, "\r\n")); at++ {
			cut := victim[:at]
			if l.text {
				cut = line(cut)
			}
			for want, file := range map[string][]byte{
				"damage a b": slices.Concat(cut, a, b),
				"a damage b": slices.Concat(a, cut, b),
				"a b damage": slices.Concat(a, b, victim[:at]),
			} {
				if got := summary(t, bytes.NewReader(file)); got != want {
					t.Errorf("%s, cut after %d of %d bytes: got %q, want %q", name, at, len(victim), got, want)
				}
			}
		}
	}
}

// TestNoiseCostsOneRecord overwrites bytes of one record, which may leave it valid.
func TestNoiseCostsOneRecord(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, name := range []string{"lines", "zstd JSON", "protobuf", "zstd protobuf"} {
		l := layouts[name]
		for range 500 {
			victim := l.export("x")
			for range 1 + rng.IntN(4) {
				victim[rng.IntN(len(victim)-1)] = byte(rng.Uint32())
			}
			var found []byte
			for r, err := range Read(t.Context(),
				bytes.NewReader(slices.Concat(l.export("a"), victim, l.export("b")))) {
				found = append(found, must(r, err).OTLP...)
			}
			text := string(must(trace.AppendJSON(nil, found, trace.JSONOptions{})))
			if !strings.Contains(text, `"name":"a"`) || !strings.Contains(text, `"name":"b"`) {
				t.Fatalf("%s with the record %q: got %s, want the spans a and b", name, victim, text)
			}
		}
	}
}

func TestFailuresOfTheFile(t *testing.T) {
	a, b := layouts["lines"].export("a"), layouts["lines"].export("b")
	altered := gzipOf(a)
	altered[len(altered)-5]++
	for _, c := range []struct {
		name, want string
		file       io.Reader
	}{
		{"cut gzip", "a damage", bytes.NewReader(append(gzipOf(a), gzipOf(b)[:12]...))},
		{"cut zstd", "a damage", bytes.NewReader(append(zstdOf(a), zstdOf(b)[:30]...))},
		{"cut header", "damage", bytes.NewReader(gzipOf(a)[:5])},
		{"wrong checksum", "a error", bytes.NewReader(altered)},
		{"failing disk", "a error", io.MultiReader(bytes.NewReader(a), iotest.ErrReader(errors.New("I/O error")))},
	} {
		if got := summary(t, c.file); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// TestDocuments runs testdata/documents.txt. A command is the text of a file, in which ↵ ends a line.
func TestDocuments(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		return func(args []string) string {
			var out strings.Builder
			text := strings.NewReplacer("↵", "\n", "'", `"`).Replace(strings.Join(args, " "))
			for r, err := range Read(t.Context(), strings.NewReader(text)) {
				fmt.Fprint(&out, must(r, err).Where, ":")
				if len(r.OTLP) > 0 {
					fmt.Fprintf(&out, " %s", must(trace.AppendJSON(nil, r.OTLP, trace.JSONOptions{})))
				}
				if r.Skipped.Spans > 0 {
					fmt.Fprint(&out, " skipped ", strconv.Itoa(r.Skipped.Spans), ": ", r.Skipped.First)
				}
				if r.Damage != nil {
					fmt.Fprint(&out, " damage: ", r.Damage)
				}
				fmt.Fprintln(&out)
			}
			return out.String()
		}
	})
}

// FuzzRead checks that any file ends, and yields only valid OTLP.
func FuzzRead(f *testing.F) {
	for _, l := range layouts {
		f.Add(append(l.export("a"), l.otherSignals()...))
	}
	f.Add([]byte(`[[{"traceId":"7","id":"0000000000000001","tags":{"a":"b"}}]]`))
	f.Add([]byte(`{"data":[{"spans":[{"traceID":"7","spanID":"1","processID":"p","tags":[{}]}],` +
		`"processes":{"p":{}}}]}`))
	f.Fuzz(func(t *testing.T, file []byte) {
		for r := range Read(t.Context(), bytes.NewReader(file)) {
			if err := new(trace.Batch).ResetChecked(r.OTLP); err != nil {
				t.Errorf("%s: got %v, want valid OTLP", r.Where, err)
			}
		}
	})
}
