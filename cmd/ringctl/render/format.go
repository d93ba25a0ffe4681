package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"strings"
	"text/template"
	"time"

	"k8s.io/client-go/util/jsonpath"
)

// APIVersion is the version of the JSON documents. Within a version fields are only added.
const APIVersion = "ringctl/v1"

// View describes where the data of a document comes from.
type View struct {
	From string    `json:"from"`
	Addr string    `json:"addr,omitempty"`
	At   time.Time `json:"at"`
	Mode string    `json:"mode"`
	// Label is the cluster label; Note explains how the view was obtained.
	Label string `json:"label,omitempty"`
	Note  string `json:"note,omitempty"`
}

// Document is the output of one command.
type Document struct {
	// Kind names the shape of Data: "RingList", "Partition", …
	Kind string
	// Data is a slice for lists (in JSON: items) or a struct (in JSON: data).
	Data any
	// View describes the source; nil if there is no single one.
	View *View
	// Headline is the state of the whole cluster, for the documents that report it; otherwise nil.
	Headline any
	// Table is printed for people and as CSV. Text is printed before it.
	Text  string
	Table *Table
	// Names are printed with -o name.
	Names []string
	// Notes are messages for people that follow the table. Other formats have their facts as fields.
	Notes []string
}

// envelope is the JSON form of a document.
type envelope struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	View       *View  `json:"view,omitempty"`
	Headline   any    `json:"headline,omitempty"`
	Items      any    `json:"items,omitempty"`
	Data       any    `json:"data,omitempty"`
}

// MarshalJSON writes the document with its apiVersion and kind.
func (d *Document) MarshalJSON() ([]byte, error) {
	e := envelope{APIVersion: APIVersion, Kind: d.Kind, View: d.View, Headline: d.Headline}
	v := reflect.ValueOf(d.Data)
	switch {
	case d.Data == nil:
	case v.Kind() == reflect.Slice && v.Len() == 0:
		e.Items = []struct{}{}
	case v.Kind() == reflect.Slice:
		e.Items = d.Data
	default:
		e.Data = d.Data
	}
	return json.Marshal(e)
}

// Format is a parsed -o flag.
type Format struct {
	kind     string // table, wide, json, yaml, name, csv, jsonpath, go-template
	template *template.Template
	jsonPath string
}

// Formats returns the values of -o.
func Formats() []string {
	return []string{"table", "wide", "json", "yaml", "name", "csv", "jsonpath=…", "go-template=…"}
}

// ParseFormat parses the value of -o.
func ParseFormat(s string) (Format, error) {
	kind, arg, hasArg := strings.Cut(s, "=")
	switch kind {
	case "", "table":
		kind = "table"
	case "wide", "json", "yaml", "name", "csv":
	case "jsonpath":
		if !strings.Contains(arg, "{") {
			arg = "{." + strings.TrimPrefix(arg, ".") + "}"
		}
		if _, err := jsonpath.Parse(kind, arg); err != nil || !hasArg {
			return Format{}, fmt.Errorf("jsonpath %q: %w", arg, orMissing(err))
		}
		return Format{kind: kind, jsonPath: arg}, nil
	case "go-template":
		t, err := template.New("output").Option("missingkey=zero").Parse(arg)
		if err != nil || !hasArg {
			return Format{}, fmt.Errorf("go-template %q: %w", arg, orMissing(err))
		}
		return Format{kind: kind, template: t}, nil
	default:
		return Format{}, fmt.Errorf("unknown output format %q; use one of %s", s, strings.Join(Formats(), ", "))
	}
	if hasArg {
		return Format{}, fmt.Errorf("output format %q takes no argument", kind)
	}
	return Format{kind: kind}, nil
}

func orMissing(err error) error {
	if err == nil {
		return fmt.Errorf("an expression is missing after '='")
	}
	return err
}

// ForPeople reports whether the output is a table, which messages may accompany.
func (f Format) ForPeople() bool { return f.kind == "table" || f.kind == "wide" || f.kind == "" }

// Wide reports whether the format is -o wide.
func (f Format) Wide() bool { return f.kind == "wide" }

// Write prints the document. With stream, JSON takes one line.
func (f Format) Write(w io.Writer, d *Document, l Layout, stream bool) error {
	switch f.kind {
	case "json":
		return writeJSON(w, d, stream)
	case "yaml":
		return writeYAML(w, d, stream)
	case "name":
		for _, n := range d.Names {
			if _, err := fmt.Fprintln(w, oneLine(n)); err != nil {
				return err
			}
		}
		return nil
	case "csv":
		return writeCSV(w, d, l)
	case "jsonpath", "go-template":
		return f.query(w, d)
	default:
		if f.Wide() {
			l.Width = 0
		}
		if d.Text != "" {
			if _, err := io.WriteString(w, Wrap(d.Text, l.Width)); err != nil {
				return err
			}
		}
		if d.Table == nil {
			return nil
		}
		l.Wide = f.Wide()
		return d.Table.Write(w, l)
	}
}

func writeJSON(w io.Writer, d *Document, stream bool) error {
	b, err := json.Marshal(d)
	if err != nil {
		return fmt.Errorf("encode %s: %w", d.Kind, err)
	}
	var out bytes.Buffer
	if stream {
		out.Write(b)
	} else if err := json.Indent(&out, b, "", "  "); err != nil {
		return fmt.Errorf("encode %s: %w", d.Kind, err)
	}
	out.WriteByte('\n')
	_, err = w.Write(out.Bytes())
	return err
}

// query applies the template or path to the JSON form, which has the documented names.
func (f Format) query(w io.Writer, d *Document) error {
	node, err := yamlOf(d)
	if err != nil {
		return err
	}
	var v map[string]any
	if err := node.Decode(&v); err != nil { // unlike package json, it keeps integers
		return fmt.Errorf("encode %s: %w", d.Kind, err)
	}
	if f.template != nil {
		err = f.template.Execute(w, v)
	} else {
		err = writeJSONPath(w, f.jsonPath, v)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", f.kind, err)
	}
	return nil
}

// writeJSONPath parses the path each time, because executing a range changes it. It ends the output with a line end.
func writeJSONPath(w io.Writer, path string, v any) error {
	p := jsonpath.New("output").AllowMissingKeys(true)
	if err := p.Parse(path); err != nil {
		return err
	}
	var out bytes.Buffer
	if err := p.Execute(&out, v); err != nil {
		return err
	}
	if out.Len() > 0 && !bytes.HasSuffix(out.Bytes(), []byte("\n")) {
		out.WriteByte('\n')
	}
	_, err := w.Write(out.Bytes())
	return err
}
