package naming

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestCheck(t *testing.T) {
	for name, want := range map[string]error{
		"":                                  nil,
		"ingester-0":                        nil,
		"live-store-zone-a-0/3":             nil,
		"[2001:db8::1]:9095":                nil,
		"Zürich 2":                          nil,
		"x\xff":                             ErrNotUTF8,
		"\x1b]0;title\a":                    ErrNotPrintable,
		"two\nlines":                        ErrNotPrintable,
		"right\u202eto left":                ErrNotPrintable,
		strings.Repeat("a", MaxLength):      nil,
		strings.Repeat("a", MaxLength+1):    ErrTooLong,
		strings.Repeat("\xff", MaxLength*2): ErrTooLong,
	} {
		if got := Check(name); !errors.Is(got, want) {
			t.Errorf("Check(%.20q) = %v, want %v", name, got, want)
		}
	}
}

func FuzzPrintable(f *testing.F) {
	f.Add("x\xff\x00")
	f.Add(strings.Repeat("é", MaxLength))
	f.Fuzz(func(t *testing.T, text string) {
		got := Printable(text)
		if err := Check(got); err != nil {
			t.Fatalf("Printable(%q) = %q: %v", text, got, err)
		}
		if Check(text) == nil && got != text {
			t.Fatalf("Printable(%q) = %q", text, got)
		}
		if len(text) > 0 && len(got) == 0 || !utf8.ValidString(got) {
			t.Fatalf("Printable(%q) = %q", text, got)
		}
	})
}
