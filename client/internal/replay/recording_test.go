package replay

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"

	"go.yaml.in/yaml/v3"
)

// step is an item of a recording. The documentation of the package explains its keys.
type step struct {
	Name string `yaml:"step"`
	// Change turns the state of the step before into that of this one, as a merge patch (RFC 7386).
	Change  tree
	Now     *requests `yaml:",omitempty"`
	Healthy bool      `yaml:",omitempty"`
	Stop    []string  `yaml:",omitempty"`
	By      string    `yaml:",omitempty"`
	After   *requests `yaml:",omitempty"`
	Routine bool      `yaml:",omitempty"`

	whole tree // the state with all changes so far
}

// requests counts what the clients of a cluster observed in some time.
type requests struct {
	Writes        int
	FailedWrites  int `yaml:"failedWrites"`
	Queries       int
	FailedQueries int `yaml:"failedQueries"`
	// Missing is the most acknowledged items that one successful query lacked.
	Missing int
}

// outage reports whether writes failed, or all queries.
func (r *requests) outage() bool {
	return r.FailedWrites > 0 || (r.Queries > 0 && r.FailedQueries == r.Queries)
}

func (r *requests) String() string {
	return fmt.Sprintf("%d of %d writes and %d of %d queries failed, and %d items were missing",
		r.FailedWrites, r.Writes, r.FailedQueries, r.Queries, r.Missing)
}

// tree is a YAML mapping.
type tree = map[string]any

func parseRecording(text []byte) ([]step, error) {
	var steps []step
	if err := decodeStrictly(text, &steps); err != nil {
		return nil, err
	}
	var whole tree
	for i := range steps {
		whole = patched(whole, steps[i].Change)
		steps[i].whole = whole
	}
	return steps, nil
}

// decodeStrictly refuses unknown keys, because a misspelled observation would check nothing.
func decodeStrictly(text []byte, into any) error {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(into); !errors.Is(err, io.EOF) {
		return err
	}
	return nil
}

// convert copies a value into one of another type with the same YAML form.
func convert(from, into any) error {
	text, err := yaml.Marshal(from)
	if err != nil {
		return err
	}
	return decodeStrictly(text, into)
}

// patched returns a copy of a tree with a merge patch applied.
func patched(before, change tree) tree {
	after := tree{}
	maps.Copy(after, before)
	for key, value := range change {
		switch value := value.(type) {
		case nil:
			delete(after, key)
		case tree:
			old, _ := before[key].(tree)
			after[key] = patched(old, value)
		default:
			after[key] = value
		}
	}
	return after
}

// difference returns the merge patch from one tree to another.
func difference(before, after tree) tree {
	change := tree{}
	for key := range before {
		if after[key] == nil {
			change[key] = nil
		}
	}
	for key, value := range after {
		if reflect.DeepEqual(before[key], value) {
			continue
		}
		change[key] = value
		old, wasTree := before[key].(tree)
		if now, isTree := value.(tree); wasTree && isTree {
			change[key] = difference(old, now)
		}
	}
	return change
}
