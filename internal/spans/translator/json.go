package translator

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
)

// Micros is a time or a duration in the JSON of Jaeger and Zipkin. A fraction is rounded, because Grafana converts
// these numbers to milliseconds and back, and then saves 1001 as 1000.9999999999999.
type Micros int64

// UnmarshalJSON implements json.Unmarshaler.
func (m *Micros) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*int64)(m)) == nil {
		return nil
	}
	f, err := strconv.ParseFloat(string(text), 64)
	if err != nil || math.Abs(f) >= 1<<63 {
		return &json.UnmarshalTypeError{Value: fmt.Sprintf("value %.40s", text), Type: reflect.TypeFor[Micros]()}
	}
	*m = Micros(math.Round(f))
	return nil
}

// ExplainJSON describes a value of the wrong type by its field, where the decoder would name a type of Go.
func ExplainJSON(err error) error {
	wrong, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if wrong.Field == "" {
		return fmt.Errorf("unexpected %s", wrong.Value)
	}
	field := wrong.Field[strings.LastIndexByte(wrong.Field, '.')+1:] // the path has the names of embedded types
	return fmt.Errorf("unexpected %s in the field %s", wrong.Value, strings.ToLower(field[:1])+field[1:])
}
