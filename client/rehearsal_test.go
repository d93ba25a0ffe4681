package client_test

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client"
)

func TestAPlanThatAssumesAnotherCannotBeApplied(t *testing.T) {
	c := dial(t, startIngesters(t, 3, false).config())
	first, err := c.PlanForget(t.Context(), client.ForgetRequest{Ring: ingester, IDs: []string{"ingester-3"}})
	must(t, err)
	_, err = c.Forget(t.Context(), client.ForgetRequest{Ring: ingester, IDs: []string{"ingester-2"}, After: first}, true)
	if want := "only for a dry run"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}
