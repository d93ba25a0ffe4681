package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"sort"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/document"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/change"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/check"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/internal/contexts"
	"github.com/ringctl/ringctl/cmd/ringctl/monitor"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/ops/guard"
	"github.com/ringctl/ringctl/internal/ops/rollout"
	"github.com/ringctl/ringctl/internal/testing/script"
)

const schemas = "../../../docs/schemas"

// kinds maps every kind of document to the type of its data.
var kinds = map[string]any{
	"RingStatusList":     []document.RingStatus{},
	"RingList":           []document.RingItem{},
	"MemberList":         []document.Member{},
	"GossipMemberList":   []model.Node{},
	"TokenOwnershipList": []document.TokenShare{},
	"PartitionList":      []document.Partition{},
	"PartitionOwnerList": []document.Owner{},
	"PlacementList":      []model.Placement{},
	"Event":              model.Event{},
	"EventList":          []model.Event{},
	"Plan":               &client.Plan{},
	"ChangeResult":       &client.Result{},
	"Error":              cli.Failure{},
	"Version":            buildInfo{},
	"ContextList":        []contexts.Item{},
	"ViewReport":         document.ViewReport{},
	"DifferenceList":     []model.Difference{},
	"StopAnswer":         &model.StopResult{},
	"LeaseList":          []model.Lease{},
	"Simulation":         &document.LoadSimulation{},
	"TenantList":         []document.Tenant{},
	"TenantInstanceList": []load.Part{},
	"WaitResult":         check.WaitResult{},
	"FindingList":        []doctor.Finding{},
	"RuleList":           []doctor.Rule{},
	"CheckList":          []monitor.Check{},
	"Explanation":        &document.Explanation{},
	"DrainStatus":        &client.DrainStatus{},
	"JobStatus":          &client.JobStatus{},
	"RolloutPlan":        []rollout.Batch{},
	"GuardPlan":          &guard.Plan{},
	"RepairList":         []check.RepairItem{},
	"StagedChanges":      []change.PlannedChange{},

	"GeneratorTenantList": []client.GeneratorTenant{},
	"ProcessList":         []client.ProcessStatus{},
	"ReplicaStatusList":   []client.ReplicaStatus{},
	"SpanLog":             &ringapi.SpanLog{},
	"TraceCopyList":       []client.TraceCopy{},
}

// schema is a JSON Schema.
type schema map[string]any

func schemaOf(t reflect.Type) schema {
	switch {
	case t == reflect.TypeFor[time.Time]():
		return schema{"type": "string", "format": "date-time"}
	case t == reflect.TypeFor[model.Duration]():
		return schema{"type": "number", "description": "seconds"}
	case t.Implements(reflect.TypeFor[interface{ MarshalText() ([]byte, error) }]()):
		return schema{"type": "string"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return schemaOf(t.Elem())
	case reflect.Interface:
		return schema{}
	case reflect.String:
		return schema{"type": "string"}
	case reflect.Bool:
		return schema{"type": "boolean"}
	case reflect.Float64:
		return schema{"type": "number"}
	case reflect.Slice:
		return schema{"type": []string{"array", "null"}, "items": schemaOf(t.Elem())}
	case reflect.Map:
		return schema{"type": []string{"object", "null"}, "additionalProperties": schemaOf(t.Elem())}
	case reflect.Struct:
		props, required := schema{}, []string{}
		fields(t, props, &required)
		sort.Strings(required)
		return schema{"type": "object", "properties": props, "required": required}
	default:
		return schema{"type": "integer"}
	}
}

func fields(t reflect.Type, props schema, required *[]string) {
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			fields(f.Type, props, required)
			continue
		case !f.IsExported() || name == "-":
			continue
		}
		props[name] = schemaOf(f.Type)
		if !strings.Contains(options, "omit") {
			*required = append(*required, name)
		}
	}
}

func documentSchema(kind string, data any) schema {
	t := reflect.TypeOf(data)
	props := schema{
		"apiVersion": schema{"const": render.APIVersion},
		"kind":       schema{"const": kind},
		"view":       schemaOf(reflect.TypeFor[render.View]()),
	}
	if kind == "RingStatusList" || kind == "CheckList" || kind == "FindingList" {
		props["headline"] = schemaOf(reflect.TypeFor[model.Headline]())
	}
	key := "data"
	if t.Kind() == reflect.Slice {
		key = "items"
	}
	props[key] = schemaOf(t)
	return schema{"$schema": "https://json-schema.org/draft/2020-12/schema", "title": kind, "type": "object", "properties": props,
		"required": []string{"apiVersion", key, "kind"}}
}

// TestSchemas compares docs/schemas with the types. Within a version, fields can only be added.
func TestSchemas(t *testing.T) {
	for kind, data := range kinds {
		raw, err := json.MarshalIndent(documentSchema(kind, data), "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		raw = append(raw, '\n')
		file := filepath.Join(schemas, kind+".json")
		if script.Updating() {
			if err := os.MkdirAll(schemas, 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, raw, 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if want, err := os.ReadFile(file); err != nil || string(want) != string(raw) {
			t.Errorf("%s differs from the type (go test ./cmd/ringctl/command -rewrite writes it): %v", file, err)
		}
	}
	files, err := filepath.Glob(filepath.Join(schemas, "*.json"))
	if err != nil || len(files) != len(kinds) {
		t.Errorf("%d schemas for %d kinds: %v", len(files), len(kinds), err)
	}
}

// TestEveryKindHasASchema checks that the table contains every kind in the source.
func TestEveryKindHasASchema(t *testing.T) {
	files, err := filepath.Glob("*.go")
	groups, _ := filepath.Glob("../internal/*/*.go") // the pattern is valid
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(files, groups...) {
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range strings.Split(string(src), `Kind: "`)[1:] {
			kind, _, _ := strings.Cut(part, `"`)
			if _, ok := kinds[kind]; !ok && kind != "ring" && kind != "partition-ring" && kind != "opaque" && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s: kind %s has no schema", file, kind)
			}
		}
	}
}
