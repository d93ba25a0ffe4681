package loopback

import "testing"

func TestIs(t *testing.T) {
	for address, want := range map[string]bool{
		"localhost": true, "LOCALHOST:1": true, "127.0.0.2:9092": true, "[::1]:1": true, "::1": true, "[::1]": true,
		"": false, "10.0.0.1:1": false, "localhost.example:1": false, "127.0.0.1.example": false,
	} {
		if got := Is(address); got != want {
			t.Errorf("%q: got %t, want %t", address, got, want)
		}
	}
}
