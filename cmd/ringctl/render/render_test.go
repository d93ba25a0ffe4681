package render

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/testing/script"
)

func sample() *Document {
	t := &Table{Columns: []Column{{Title: "ID"}, {Title: "STATE"}, {Title: "TOKENS", Right: true}, {Title: "NOTE", Wide: true}}}
	t.Add("ingester-0", Cell{Text: "ACTIVE", Tone: Good}, 512, "")
	t.Add("ingester-十", Cell{Text: "LEAVING", Tone: Warn}, 7, "two words")
	t.Add("evil\x1b[2Jname", Cell{Text: "ACTIVE", Tone: Good}, 0, "ACTIVE")
	return &Document{
		Kind: "InstanceList",
		View: &View{From: "n-1", At: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Mode: "observe"},
		Data: []map[string]any{
			{"id": "ingester-0", "state": "ACTIVE", "tokens": 512, "ok": true},
			{"id": "ingester-1", "state": "LEAVING", "tokens": 7, "version": "1.10", "ok": false},
		},
		Table: t,
		Names: []string{"ingester-0", "ingester-1"},
	}
}

// TestFormats runs testdata/formats.txt. A command is a value of -o, followed by " & " and
// options of the layout.
func TestFormats(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		return func(args []string) string {
			format, options, _ := strings.Cut(strings.Join(args, " "), " & ")
			f, err := ParseFormat(format)
			if err != nil {
				return "error: " + err.Error()
			}
			var out bytes.Buffer
			l := Layout{Color: strings.Contains(options, "color"), NoHeaders: strings.Contains(options, "no-headers")}
			if err := f.Write(&out, sample(), l, strings.Contains(options, "stream")); err != nil {
				t.Fatal(err)
			}
			return strings.ReplaceAll(out.String(), "\x1b", "ESC")
		}
	})
}

func TestNoTrailingBlanks(t *testing.T) {
	var out bytes.Buffer
	if err := sample().Table.Write(&out, Layout{Wide: true}); err != nil {
		t.Fatal(err)
	}
	for _, line := range strings.Split(out.String(), "\n") {
		if strings.HasSuffix(line, " ") {
			t.Errorf("trailing blanks: %q", line)
		}
	}
}
