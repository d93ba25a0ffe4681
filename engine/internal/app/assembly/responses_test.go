package assembly

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/jsonschema-go/jsonschema"
	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/internal/testing/await"
	"github.com/ringctl/ringctl/internal/testing/reference"
)

// openAPI holds the parts of the published document that describe responses.
type openAPI struct {
	Paths map[string]map[string]struct {
		Responses map[string]*struct {
			Content map[string]struct{ Schema *jsonschema.Schema }
		}
	}
	Components struct{ Schemas reference.Schemas }
}

func readOpenAPI(t *testing.T) (doc openAPI) {
	text, err := os.ReadFile(reference.Path(t, "docs/reference/openapi.yaml"))
	must(t, err)
	var tree any
	must(t, yaml.Unmarshal(bytes.ReplaceAll(text, []byte(reference.SchemaPrefix), []byte("#/$defs/")), &tree))
	convert(t, tree, &doc)
	return doc
}

// validate returns how a response departs from the document.
func (d openAPI) validate(route string, status int, contentType string, body []byte) error {
	method, path, _ := strings.Cut(route, " ")
	responses := d.Paths[path][strings.ToLower(method)].Responses
	response := cmp.Or(responses[strconv.Itoa(status)], responses["default"])
	if response == nil {
		return fmt.Errorf("status %d is not documented", status)
	}
	mediaType, _, _ := strings.Cut(contentType, ";")
	media, ok := response.Content[mediaType]
	if !ok && len(body)+len(response.Content) > 0 {
		return fmt.Errorf("media type %q is not documented", mediaType)
	}
	if media.Schema == nil {
		return nil
	}
	root := jsonschema.Schema{AllOf: []*jsonschema.Schema{media.Schema}, Defs: d.Components.Schemas}
	resolved, err := root.Resolve(nil)
	var value any
	if err := cmp.Or(err, json.Unmarshal(body, &value)); err != nil {
		return err
	}
	return resolved.Validate(value)
}

// send sends a request as the admin of the rings, with a body in JSON unless that is nil.
func send(t *testing.T, method, address, etag string, body any) (*http.Response, []byte) {
	t.Helper()
	var text bytes.Buffer
	if body != nil {
		must(t, json.NewEncoder(&text).Encode(body))
	}
	req, err := http.NewRequestWithContext(t.Context(), method, address, &text)
	must(t, err)
	req.Header = http.Header{"Authorization": {"Bearer " + adminToken}, "Content-Type": {"application/json"},
		"Accept": {"*/*"}, "If-Match": {etag}}
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	defer resp.Body.Close()
	got, err := io.ReadAll(resp.Body)
	must(t, err)
	return resp, got
}

// example returns a request of the operation, with the examples of its parameters.
func (op operation) example() (method, target string) {
	method, path, _ := strings.Cut(op.route, " ")
	path = strings.Replace(path, "partition-rings/{ring}", "partition-rings/"+config.RingPartitions, 1)
	path = pathParameter.ReplaceAllStringFunc(path, func(p string) string { return parameters[strings.Trim(p, "{}")].example })
	query := url.Values{}
	for key := range strings.FieldsSeq(op.params) {
		if name, _, _ := strings.Cut(key, "#"); parameters[key].example != "" {
			query.Set(name, parameters[key].example)
		}
	}
	return method, path + "?" + query.Encode()
}

const exampleExport = `{"resourceSpans": [{
  "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]},
  "scopeSpans": [{"scope": {"name": "http"}, "spans": [{
    "traceId": "%[1]s", "spanId": "eee19b7ec3c1b174", "name": "buy", "kind": 2, "status": {"code": 2},
    "startTimeUnixNano": "%[2]d000000000", "endTimeUnixNano": "%[2]d500000000",
    "attributes": [{"key": "items", "value": {"intValue": "3"}}, {"key": "price", "value": {"doubleValue": 9.5}},
      {"key": "paid", "value": {"arrayValue": {"values": [{"boolValue": true}]}}}],
    "events": [{"name": "retry", "timeUnixNano": "%[2]d100000000"}],
    "links": [{"traceId": "%[1]s", "spanId": "eee19b7ec3c1b175"}]}]}]}]}`

func storeExampleTrace(t *testing.T, e *Engine) {
	_, addresses, _ := strings.Cut(e.ReadyLine(), "otlp-http=")
	export := json.RawMessage(fmt.Sprintf(exampleExport, exampleTrace, time.Now().Add(-2*time.Minute).Unix()))
	await.Until(t, "the trace is stored", func() error {
		if resp, body := send(t, "POST", "http://"+strings.Fields(addresses)[0]+"/v1/traces", "", export); resp.StatusCode != 200 {
			return fmt.Errorf("%s: %s", resp.Status, body)
		}
		return nil
	})
}

// TestResponsesMatchOpenAPI calls every operation on a running process, and finds routes without one.
func TestResponsesMatchOpenAPI(t *testing.T) {
	e, doc := runEveryFeature(t), readOpenAPI(t)
	storeExampleTrace(t, e)
	called, etag := map[string]bool{}, "0"
	for _, op := range operations() {
		method, target := op.example()
		resp, body := send(t, method, "http://"+e.ports.HTTP.Addr().String()+target, etag, op.body)
		if want := cmp.Or(op.refused, op.status, 200); resp.StatusCode != want || !strings.Contains(string(body), op.shows) {
			t.Errorf("%s: got %s %.500s, want %d with %q", op.route, resp.Status, body, want, op.shows)
		} else if err := doc.validate(op.route, resp.StatusCode, resp.Header.Get("Content-Type"), body); err != nil {
			t.Errorf("%s: %v\n%.500s", op.route, err, body)
		}
		_, pattern := e.routes.Handler(resp.Request)
		called[pattern], etag = true, cmp.Or(resp.Header.Get("ETag"), etag)
	}
	for _, pattern := range e.routes.Patterns() {
		if !called[pattern] {
			t.Errorf("%s is not documented: add it to operations_test.go and run make reference", pattern)
		}
	}
}

func TestOpenAPIRefusesWrongResponses(t *testing.T) {
	doc := readOpenAPI(t)
	for _, body := range []string{`{"trace": []}`, `{"traces": {}}`, `{"traces": [{"startTimeUnixNano": 1}]}`, ``} {
		if doc.validate("GET /api/search", 200, "application/json", []byte(body)) == nil {
			t.Errorf("%q is accepted as the result of a search", body)
		}
	}
}
