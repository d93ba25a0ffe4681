package config

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/secret"
)

var (
	// A key with such a name must hold a secret that is never printed, unless its name ends like one of namesOfOthers.
	namesOfSecrets = regexp.MustCompile(`secret|password|token|key|credential|header|params|extensions`)
	namesOfOthers  = regexp.MustCompile(`(_file|_path|_ref|_id|_url|_zid|allowed_headers|exposed_headers|` +
		`response_headers|log_query_request_headers|` +
		`span_multiplier_key|attributes\[\]\.key|s3\.access_key|sigv4\.access_key)$`)
)

// textSettings returns the keys that take text.
func textSettings(settings []setting) (found []setting) {
	for _, s := range settings {
		name := typeName(s.value.Type())
		takesText := strings.HasSuffix(name, "string") || strings.HasSuffix(name, "secret") || name == "url"
		if s.children == nil && takesText {
			found = append(found, s)
		}
		found = append(found, textSettings(s.children)...)
	}
	return found
}

// fileWith returns a configuration file in which only one key has a value.
func fileWith(s setting, text string) []byte {
	value := fmt.Sprintf("%q", text)
	for _, word := range slices.Backward(strings.Fields(typeName(s.value.Type()))) {
		switch word {
		case "list":
			value = "[" + value + "]"
		case "map":
			value = "{name: " + value + "}"
		}
	}
	for _, name := range slices.Backward(strings.Split(s.key, ".")) {
		name, isList := strings.CutSuffix(name, "[]")
		if isList {
			value = "[" + value + "]"
		}
		value = "{" + name + ": " + value + "}"
	}
	return []byte(value)
}

// TestNoKeyPrintsASecret gives each key a URL with a password, and each key that sounds like a secret a bare one. It
// checks what --config.verify and /status/config print, and the messages about mistakes.
func TestNoKeyPrintsASecret(t *testing.T) {
	const password = "plum-kettle-91"
	settings := textSettings(allSettings())
	if len(settings) < 300 {
		t.Fatalf("got only %d keys with text", len(settings))
	}
	for _, s := range settings {
		values := []string{"https://ann:" + password + "@host.example/a", "ann:" + password + "@host.example:1",
			"https://host.example/a?api_key=" + password}
		name := s.key[strings.LastIndex(s.key, ".")+1:]
		if (namesOfSecrets.MatchString(name) && !namesOfOthers.MatchString(s.key)) ||
			s.value.Type() == reflect.TypeFor[Secret]() {
			values = append(values, password)
		}
		for _, value := range values {
			c := Default(TargetAll, "data")
			parseErr := Parse(&c, fileWith(s, value))
			output := c.String() + secret.HideInURLs(fmt.Sprintln(parseErr, c.Validate(), c.Warnings()))
			for line := range strings.Lines(output) {
				if strings.Contains(line, password) {
					t.Errorf("%s: %q is printed as: %s", s.key, value, line)
				}
			}
		}
	}
}
