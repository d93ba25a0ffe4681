package tags

import (
	"testing"

	"github.com/ringctl/ringctl/internal/spans/traceql"
)

func FuzzLenient(f *testing.F) {
	for _, s := range []string{"", "{", "{ .a = 1 && .b = }", `{ (.a = "x || .b) && (`, "{ .a } }", "{{", "{ name =~ `a` || ((.b", "{ .a = 1 } | rate()", `{ "` + "`" + `" && .c`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		q := lenient(t.Context(), text)
		if q == nil {
			return
		}
		if _, err := traceql.Parse(q.String()); err != nil {
			t.Errorf("%q became %s, which cannot be read: %v", text, q, err)
		}
	})
}
