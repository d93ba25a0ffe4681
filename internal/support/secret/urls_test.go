package secret_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/support/secret"
)

func TestCredentialsInURLsAreHidden(t *testing.T) {
	for text, want := range map[string]string{
		`url=http://ann:plum@host:9090/write err=x`:   `url=http://ann:********@host:9090/write err=x`,
		`parse "https://ann:p/l#u@m@host": invalid`:   `parse "https://ann:********@host": invalid`,
		`parse "https://ann:ripe plum@host": invalid`: `parse "https://ann:********@host": invalid`,
		`url: https://ann:2ripe "plums"@host/a`:       `url: https://ann:********@host/a`,
		`http://host:80: no user ann@shop.example`:    `http://host:80: no user ann@shop.example`,
		`http://[fd00::a]:80 refuses ann@shop`:        `http://[fd00::a]:80 refuses ann@shop`,
		`redis://:plum@host`:                          `redis://:********@host`,
		`https://plum@host/a`:                         `https://********@host/a`,
		`host: ann:plum@consul:8500`:                  `host: ann:********@consul:8500`,
		`Post "http://host/w?db=a&p=plum&api_key=x"`:  `Post "http://host/w?db=a&p=********&api_key=********"`,
		`http://host:3200/api/search?q=a&limit=1`:     `http://host:3200/api/search?q=a&limit=1`,
		`user: ann@shop.example at http://host:1/a`:   `user: ann@shop.example at http://host:1/a`,
	} {
		var got strings.Builder
		if n, err := fmt.Fprint(secret.Writer(&got), text); n != len(text) || err != nil || got.String() != want {
			t.Errorf("got %s (%d bytes, %v), want %s", &got, n, err, want)
		}
	}
}
