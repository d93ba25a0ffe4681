package ringapi

import (
	"strings"
	"testing"
	"time"
)

func TestTable(t *testing.T) {
	var table LeaseTable
	for _, step := range []struct {
		second        int64
		request, want string
	}{
		{0, `{"grant":{"id":"a","holder":"h"},"seconds":10}`, "a"},
		{1, `{"grant":{"id":"b","holder":"h","expires":"2999-01-01T00:00:00Z"},"seconds":10}`, "a b"},
		{9, `{"grant":{"id":"a","holder":"h"},"seconds":10}`, "b a"},
		{11, `{}`, "a"},
		{12, `{"grant":{"id":"a","holder":"h"},"seconds":1e9}`, "refused a"},
		{12, `{"grant":{"id":"c"},"seconds":1}`, "refused a"},
		{12, `[`, "refused a"},
		{13, `{"release":"a"}`, ""},
	} {
		var got []string
		now := time.Unix(step.second, 0)
		if _, err := table.Handle([]byte(step.request), now); err != nil {
			got = append(got, "refused")
		}
		for _, l := range table.List(now) {
			got = append(got, l.ID)
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("after %s: got %q, want %q", step.request, got, step.want)
		}
	}
}
