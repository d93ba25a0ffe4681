package render

import (
	"bytes"
	"encoding/csv"
	"testing"
)

func TestCSVHasNoFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "@SUM(1,2)": "'@SUM(1,2)", "+cmd|x": "'+cmd|x", "-2+3": "'-2+3", "＝1": "'＝1",
		"  =1": "'  =1", `"=1"`: `'"=1"`, "a;=1;@b": "a;'=1;'@b",
		"-5": "-5", "+1.5%": "+1.5%", "-1m30s": "-1m30s", "a=b; --force": "a=b; --force", "GET /": "GET /",
	} {
		table := &Table{Columns: []Column{{Title: text}}}
		table.Add(text)
		var out bytes.Buffer
		if err := writeCSV(&out, &Document{Table: table}, Layout{}); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(&out).ReadAll()
		if err != nil || len(rows) != 2 || rows[0][0] != want || rows[1][0] != want {
			t.Errorf("%q: got %q, %v; want %q as title and as cell", text, rows, err, want)
		}
	}
}
