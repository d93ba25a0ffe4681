package processor

import "testing"

// TestNamePatterns gives names to one learner in order.
func TestNamePatterns(t *testing.T) {
	p := namePatterns{}
	for _, step := range [][2]string{
		{"GET /v1/users/7", "GET /v1/users/7"},
		{"GET /v1/users/7", "GET /v1/users/7"},
		{"GET /v1/users/8", "GET /v1/users/<_>"},
		{"GET /v1/users/7", "GET /v1/users/<_>"},
		{"GET /v1/users/7/cart", "GET /v1/users/7/cart"},
		{"GET /v1/users/me", "GET /v1/users/me"},
		{"job 10000000-aaaa-4bbb-8ccc-000000000000", "job 10000000-aaaa-4bbb-8ccc-000000000000"},
		{"job 10018697-aaaa-4bbb-8ccc-000000000007", "job <_>"},
		{"order-deadbeef00", "order-deadbeef00"},
		{"order-1037", "order-<_>"},
		{"SELECT * FROM t WHERE id=1", "SELECT * FROM t WHERE id=1"},
		{"SELECT * FROM t WHERE id=2", "SELECT * FROM t WHERE id=<_>"},
		{"1000", "1000"},
		{"1037", "1037"},
		{"", ""},
	} {
		if got := string(p.of([]byte(step[0]))); got != step[1] {
			t.Errorf("%q: got %q, want %q", step[0], got, step[1])
		}
	}
}
