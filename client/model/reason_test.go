package model_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestCodesAreDocumented(t *testing.T) {
	source, err := os.ReadFile("reason.go")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../docs/reference/safety.md")
	if err != nil {
		t.Fatal(err)
	}
	codes := regexp.MustCompile(`(?:ReasonCode|Doubt) = "(.+)"`).FindAllSubmatch(source, -1)
	if len(codes) == 0 {
		t.Fatal("got no codes from reason.go, want all")
	}
	for _, code := range codes {
		if !strings.Contains(string(page), "`"+string(code[1])+"`") {
			t.Errorf("the reference lacks the code %s", code[1])
		}
	}
}
