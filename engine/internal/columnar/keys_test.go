package columnar

import "testing"

// Stored blocks rely on these answers: a key that loses its ID would count as absent from them.
func TestKeyHasID(t *testing.T) {
	for key, want := range map[string]bool{
		"": false, "k8s.pod.name": false, "team123.field45": false, "team123.field456": true,
		"item.abcdefabcde": false, "item.abcdefABCDEF.size": true, "abcdef-abcdef": false, "a1bcdef0abcd": true,
	} {
		if got := KeyHasID(key); got != want {
			t.Errorf("%q: got %t, want %t", key, got, want)
		}
	}
}
