package tenant_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

func TestDimensionsOfATenantReplaceOthers(t *testing.T) {
	o, err := tenant.ParseOverrides([]byte(`overrides:
  "*": {cost_attribution: {dimensions: {service.name: }}}
  a: {cost_attribution: {dimensions: {span.1st: "", resource.k8s.pod: p-od}}}
  b: {cost_attribution: {max_cardinality: 5}}
  c: {cost_attribution: {dimensions: {}}}
`), tenant.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[string]string{
		"a": "[{1st _st false true} {k8s.pod p_od true false}]", "b": "[{service.name service_name true true}]", "c": "[]",
	} {
		if got := fmt.Sprint(o.For(id).CostAttribution.Dimensions.List()); got != want {
			t.Errorf("tenant %s: got %s, want %s", id, got, want)
		}
	}
}

func TestInvalidDimensions(t *testing.T) {
	for dimensions, want := range map[string]string{"{span.a: , resource.a: }": "both have the label a", "{a: __name__}": "is reserved"} {
		_, err := tenant.ParseOverrides([]byte("overrides: {a: {cost_attribution: {dimensions: "+dimensions+"}}}"), tenant.DefaultLimits())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", dimensions, err, want)
		}
	}
}
