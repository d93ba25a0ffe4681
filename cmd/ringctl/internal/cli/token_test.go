package cli

import "testing"

func TestTokenTravelsInPlainTextOnlyOnRequest(t *testing.T) {
	plain := []string{"http://a:3200"}
	secure := []string{"https://b:3200"}
	for name, tt := range map[string]struct {
		route tokenRoute
		urls  []string
		want  string
	}{
		"a cluster without TLS":   {tokenRoute{}, plain, ""},
		"certificates":            {tokenRoute{hasCertificates: true}, secure, ""},
		"a fallback":              {tokenRoute{hasCertificates: true}, plain, "a:3200"},
		"a fallback on loopback":  {tokenRoute{hasCertificates: true}, []string{"http://127.0.0.1:3200"}, ""},
		"one process without TLS": {tokenRoute{}, []string{secure[0], plain[0]}, "a:3200"},
		"found through HTTPS":     {tokenRoute{written: secure, named: secure}, plain, "a:3200"},
		"named without a scheme":  {tokenRoute{written: []string{"a:3200"}, named: plain}, plain, "a:3200"},
		"named with http://":      {tokenRoute{plain, plain, true}, []string{plain[0], "http://c:3200"}, ""},
	} {
		if got := tt.route.firstExposed(tt.urls); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
