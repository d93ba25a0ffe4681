package gcs

import "testing"

func TestUploadsKeepTLS(t *testing.T) {
	for host, want := range map[string]string{
		"https://gateway": "https://gateway/upload?id=a%2Fb", "http://gateway": "http://gateway/upload?id=a%2Fb",
	} {
		if got := (&api{host: host}).keepTLS("http://gateway/upload?id=a%2Fb"); got != want {
			t.Errorf("%s: got %s, want %s", host, got, want)
		}
	}
}
