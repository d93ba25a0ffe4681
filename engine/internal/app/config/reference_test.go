package config

import (
	"cmp"
	"encoding"
	"fmt"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/testing/reference"
)

// setting is a key of the configuration file.
type setting struct {
	key      string        // from the top of the file
	value    reflect.Value // the default
	pkg      string        // import path of the struct
	owner    string        // name of the struct; Type.Field for an unnamed one
	field    string
	children []setting // of a block, or of each item of a list of blocks
}

// allSettings returns the keys at the top of the file.
func allSettings() []setting {
	c := Default(TargetAll, "DATA_DIR")
	c.Instance.ID = ""
	return childrenOf(setting{value: reflect.ValueOf(c)})
}

// emptyBlock returns the value that an optional block has when a file names it without keys.
func emptyBlock(t reflect.Type) reflect.Value {
	v := reflect.New(t)
	_ = yaml.Unmarshal([]byte("{}"), v.Interface()) // defaults are set before required keys are checked
	if d, ok := v.Interface().(interface{ SetDefaults() }); ok {
		d.SetDefaults()
	}
	return v.Elem()
}

func childrenOf(s setting) (children []setting) {
	v, prefix := s.value, s.key
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice {
		if v.Kind() == reflect.Slice {
			prefix += "[]"
		} else if !v.IsNil() {
			v = v.Elem()
			continue
		}
		v = emptyBlock(v.Type().Elem())
	}
	if v.Kind() != reflect.Struct {
		return nil
	}
	pkg, owner := cmp.Or(v.Type().PkgPath(), s.pkg), cmp.Or(v.Type().Name(), s.owner+"."+s.field)
	for f, value := range v.Fields() {
		child := setting{key: prefix, value: value, pkg: pkg, owner: owner, field: f.Name}
		switch name, options, _ := strings.Cut(f.Tag.Get("yaml"), ","); {
		case options == "inline":
			children = append(children, childrenOf(child)...)
		case name != "" && name != "-":
			child.key = strings.TrimPrefix(prefix+"."+name, ".")
			child.children = childrenOf(child)
			children = append(children, child)
		}
	}
	return children
}

func leafKeys(settings []setting) (keys []string) {
	for _, s := range settings {
		if s.children == nil {
			keys = append(keys, s.key)
		}
		keys = append(keys, leafKeys(s.children)...)
	}
	return keys
}

func typeName(t reflect.Type) string {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Pointer:
		return typeName(t.Elem())
	case t.Name() == "Duration", t.Name() == "Secret", t.Name() == "URL":
		return strings.ToLower(t.Name())
	case t.Kind() == reflect.Slice:
		return "list of " + typeName(t.Elem())
	case t.Kind() == reflect.Map:
		return "map of " + typeName(t.Elem())
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()), t.Name() == "TLSVersion":
		return "string"
	case zero.CanInt(), zero.CanUint():
		return "int"
	case zero.CanFloat():
		return "float"
	case t.Kind() == reflect.Struct, t.Kind() == reflect.Interface:
		return "any"
	}
	return t.Kind().String()
}

// keyPage is the reference page while it is written.
type keyPage struct {
	strings.Builder
	t        *testing.T
	meanings map[string]map[string]string // testdata/meanings.yaml: by package.Type and key
	comments map[string]map[string]string // by import path and Type.Field; read on first use
	blocks   []setting                    // those on the page, which equal ones refer to
}

func (p *keyPage) add(s setting) {
	key := "`" + s.key + "`"
	if s.children == nil {
		p.WriteString(reference.Row(key, typeName(s.value.Type()), p.defaultOf(s), p.meaning(s)))
		return
	}
	equal := func(b setting) bool { return reflect.DeepEqual(b.value.Interface(), s.value.Interface()) }
	if i := slices.IndexFunc(p.blocks, equal); i >= 0 && len(leafKeys(s.children)) > 2 {
		p.WriteString(reference.Row(key, "block", "", "Has the keys and defaults of `"+p.blocks[i].key+"`."))
		return
	}
	p.blocks = append(p.blocks, s)
	for _, child := range s.children {
		p.add(child)
	}
}

func (p *keyPage) defaultOf(s setting) string {
	if s.key == "overrides.defaults.compaction.block_retention" { // a written zero differs from its default
		return ""
	}
	var node yaml.Node
	if err := node.Encode(s.value.Interface()); err != nil && !s.value.IsZero() { // an unset TLS version has no text
		p.t.Fatalf("%s: %v", s.key, err)
	}
	if len(node.Content) == 0 && (node.Value == "" || node.Tag == "!!null") {
		return ""
	}
	node.Style = yaml.FlowStyle
	text, err := yaml.Marshal(&node)
	if err != nil {
		p.t.Fatalf("%s: %v", s.key, err)
	}
	return "`" + strings.NewReplacer("h0m0s", "h", "m0s", "m", `\`, "/", "\n", "").Replace(string(text)) + "`"
}

// shorthand spells out the notation in which the comments of fields describe special values.
var shorthand = strings.NewReplacer("; 0: ", "; 0 means ", ". 0: ", ". 0 means ", ", 0: ", "; 0 means ",
	", 0 unlimited", "; 0 means no limit", ", 0 all", "; 0 means all", ", 0 none", "; 0 means none",
	"; empty: ", "; if empty, ", "Empty: ", "If empty, ", "; unset: ", "; if unset, ")

// meaning returns the sentence of a key: its entry in meanings.yaml, or else the comment of its field.
func (p *keyPage) meaning(s setting) string {
	if p.comments[s.pkg] == nil {
		p.comments[s.pkg] = reference.FieldComments(p.t, s.pkg)
	}
	owner, name := path.Base(s.pkg)+"."+s.owner, s.key[strings.LastIndex(s.key, ".")+1:]
	comment := p.comments[s.pkg][s.owner+"."+s.field]
	for _, subject := range []string{s.field + " is ", s.field + " are ", s.field + " "} {
		comment = strings.TrimPrefix(comment, subject)
	}
	text := cmp.Or(p.meanings[owner][name], shorthand.Replace(comment))
	if text == "" {
		p.t.Errorf("%s has no description: give %s.%s a comment", s.key, owner, s.field)
		return ""
	}
	return strings.ToUpper(text[:1]) + strings.TrimSuffix(text[1:], ".") + "."
}

const keyPageIntro = `# Configuration keys

<!-- Generated by make reference. Do not edit. -->

Every key of tempod's configuration file. [Configuring tempod](../configuration.md) explains them by topic.
Dots stand for nesting, brackets for each item of a list, and DATA_DIR for the value of --data.dir.
Durations are written like 1h30m, sizes in bytes. Secrets are strings that tempod never prints.

`

func TestReferenceOfKeys(t *testing.T) {
	p := &keyPage{t: t, comments: map[string]map[string]string{}}
	text, err := os.ReadFile("testdata/meanings.yaml")
	if err := cmp.Or(err, yaml.Unmarshal(text, &p.meanings)); err != nil {
		t.Fatal(err)
	}
	header := reference.Header("key", "type", "default", "meaning")
	p.WriteString(keyPageIntro + header)
	settings := allSettings()
	slices.SortStableFunc(settings, func(a, b setting) int { return min(len(a.children), 1) - min(len(b.children), 1) })
	for _, s := range settings {
		if s.children != nil {
			fmt.Fprintf(p, "\n## %s\n\n%s", s.key, header)
		}
		p.add(s)
	}
	reference.Check(t, "configuration.md", p.String())
}
