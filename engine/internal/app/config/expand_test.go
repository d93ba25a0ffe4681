package config

import (
	"strings"
	"testing"

	"github.com/drone/envsubst"
)

var variables = map[string]string{"SET": "yes", "EMPTY": "", "URL": "http://store/a", "RAW": `$$\\${SET}`}

func lookupVariable(name string) (string, bool) {
	value, ok := variables[name]
	return value, ok
}

// TestExpandEnvLikeTempo compares all pairs of forms with the library that Tempo uses.
func TestExpandEnvLikeTempo(t *testing.T) {
	forms := strings.Fields(`${SET} ${UNSET} ${RAW} ${UNSET:-3200} ${SET:-no} ${EMPTY:=a} ${UNSET=a} ${UNSET:?a}
		${UNSET:-${SET}} ${UNSET:-a${EMPTY:-${SET}}b} ${UNSET:-a$$b} $$ $${SET} $SET \\ \/ \d ${1} ${URL#http://}
		${URL%/*} ${URL/store/disk} ${SET^^} ${#SET} ${SET:0:2} ${SET:1:9}`)
	for _, a := range forms {
		for _, b := range forms {
			text := "key: '" + a + b + "'"
			want, err := envsubst.Eval(text, func(name string) string { return variables[name] })
			if got, _, failed := expandEnv(text, lookupVariable); err != nil || failed != nil || got != want {
				t.Errorf("%s: got %s, want %s (%v, %v)", text, got, want, failed, err)
			}
		}
	}
}

func TestExpandEnvDefaultsAndWarnings(t *testing.T) {
	for _, tt := range []struct{ text, want, warning string }{
		{"${UNSET:other} ${SET:other} ${EMPTY:other}|${UNSET:}", "other yes |", ""},
		{"${UNSET:3200} ${SET:3200} ${UNSET:127.0.0.1:80} ${SET:2:-1}", "3200 yes 127.0.0.1:80 yes", ""},
		{"a:\n  ${SET:1}", "a:\n  yes", "line 2: the number in ${SET:1} is read as a default"},
		{`a: "\\d${SET}"`, `a: "\dyes"`, `line 1: \\ is read as \`},
		{"pa$$word", "pa$word", "line 1: $$ is read as $"},
	} {
		got, warnings, err := expandEnv(tt.text, lookupVariable)
		if err != nil {
			t.Fatal(err)
		}
		warning := strings.Join(warnings, "\n")
		if got != tt.want || !strings.HasPrefix(warning, tt.warning) || (warning == "") != (tt.warning == "") {
			t.Errorf("%s: got %q and warnings %q, want %q and %q", tt.text, got, warning, tt.want, tt.warning)
		}
	}
}

func TestExpandEnvRefusesMalformedReferences(t *testing.T) {
	for _, text := range []string{"${a.b}", "${MY-VAR}", "${ SET}", "${SET", "${SET^a}"} {
		_, _, err := expandEnv("a: 1\nb: "+text, lookupVariable)
		if err == nil || !strings.HasPrefix(err.Error(), "line 2: malformed reference") {
			t.Errorf("%s: got %v, want an error for line 2", text, err)
		}
	}
}
