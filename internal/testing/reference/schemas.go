package reference

import (
	"reflect"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// SchemaPrefix precedes the name of a schema in references of an OpenAPI document.
const SchemaPrefix = "#/components/schemas/"

// Schemas holds the JSON schemas of an OpenAPI document by name.
type Schemas map[string]*jsonschema.Schema

// Add adds the schema of a protobuf message or a named Go type, and returns a reference to it.
// Objects allow no other fields than those of their type, so that validation finds undocumented ones.
func (s Schemas) Add(v any) (*jsonschema.Schema, error) {
	if m, ok := v.(proto.Message); ok {
		return s.message(m.ProtoReflect().Descriptor()), nil
	}
	t := reflect.TypeOf(v)
	schema, err := jsonschema.ForType(t, &jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{
		reflect.TypeFor[map[uint64]uint64](): {Types: []string{"null", "object"}}, // the library knows only text as keys
	}})
	s[t.Name()] = schema
	return &jsonschema.Schema{Ref: SchemaPrefix + t.Name()}, err
}

func (s Schemas) message(m protoreflect.MessageDescriptor) *jsonschema.Schema {
	name := strings.TrimPrefix(string(m.FullName()), "opentelemetry.proto.")
	if s[name] == nil {
		fields := map[string]*jsonschema.Schema{}
		nothing := &jsonschema.Schema{Not: &jsonschema.Schema{}}
		s[name] = &jsonschema.Schema{Type: "object", Properties: fields, AdditionalProperties: nothing}
		for i := range m.Fields().Len() {
			fields[m.Fields().Get(i).JSONName()] = s.field(m.Fields().Get(i))
		}
	}
	return &jsonschema.Schema{Ref: SchemaPrefix + name}
}

func (s Schemas) field(f protoreflect.FieldDescriptor) *jsonschema.Schema {
	switch {
	case f.IsMap():
		return &jsonschema.Schema{Type: "object", AdditionalProperties: s.value(f.MapValue())}
	case f.IsList():
		return &jsonschema.Schema{Type: "array", Items: s.value(f)}
	}
	return s.value(f)
}

// value follows the JSON mapping of protobuf.
func (s Schemas) value(f protoreflect.FieldDescriptor) *jsonschema.Schema {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return s.message(f.Message())
	case protoreflect.EnumKind:
		names := &jsonschema.Schema{Type: "string"}
		for i := range f.Enum().Values().Len() {
			names.Enum = append(names.Enum, string(f.Enum().Values().Get(i).Name()))
		}
		return names
	case protoreflect.BoolKind:
		return &jsonschema.Schema{Type: "boolean"}
	case protoreflect.StringKind:
		return &jsonschema.Schema{Type: "string"}
	case protoreflect.BytesKind:
		return &jsonschema.Schema{Type: "string", ContentEncoding: "base64"}
	case protoreflect.DoubleKind, protoreflect.FloatKind:
		return &jsonschema.Schema{Types: []string{"number", "string"}, Pattern: "^(NaN|-?Infinity)$"}
	}
	if strings.HasSuffix(f.Kind().String(), "64") {
		return &jsonschema.Schema{Type: "string", Pattern: "^-?[0-9]+$"}
	}
	return &jsonschema.Schema{Type: "integer"}
}
