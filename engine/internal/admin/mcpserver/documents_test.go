package mcpserver

import (
	"strconv"
	"strings"
	"testing"
)

func TestPagesMakeUpTheDocument(t *testing.T) {
	text, joined := strings.Repeat("one line of a long document\n", 4000), ""
	for n := 1; n <= 3; n++ {
		got, err := page(text, strconv.Itoa(n))
		body, _, partial := strings.Cut(got, "\nPARTIAL: this is page "+strconv.Itoa(n)+" of 3")
		if err != nil || len(got) > maxResultBytes || partial != (n < 3) {
			t.Errorf("page %d: got %d bytes, a note %t and the error %v, want at most %d, and a note except on the last",
				n, len(got), partial, err, maxResultBytes)
		}
		joined += body
	}
	if joined != text {
		t.Errorf("got %d bytes on all pages, want the %d of the document", len(joined), len(text))
	}
}
