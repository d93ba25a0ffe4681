package block

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"
	fastjson "github.com/segmentio/encoding/json"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Objects of a block.
const (
	DataName      = "data.parquet"
	ResourcesName = "resources.parquet"
	MetaName      = "meta.json"
)

// Format versions. Version 2 added array columns. Both versions are read.
const (
	Version         = 2
	versionNoArrays = 1
)

// ID is a block id: a version 7 UUID, so that ids sort by time.
type ID = string

// NewID returns a new block id.
func NewID() (ID, error) {
	id, err := uuid.NewV7()
	if err != nil {
		return "", fmt.Errorf("make block id: %w", err)
	}
	return id.String(), nil
}

// Meta is the content of meta.json: everything known about a block without opening
// it.
type Meta struct {
	Version int    `json:"version"`
	Tenant  string `json:"tenant"`
	ID      string `json:"id"`
	// Format is the format of a block that Tempo wrote, for example "vParquet5". It is
	// empty for blocks of this package.
	Format string `json:"format,omitempty"`
	// Start is the earliest start of a span, End the latest end.
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	// Ranges are the parts of [Start, End] that have spans, ascending. It is empty if there are no long gaps.
	Ranges []TimeRange `json:"time_ranges,omitempty"`
	// LongSpans covers the spans that reach into the gaps of Ranges. It is zero if there are none, and nil without
	// Ranges and in blocks of earlier releases.
	LongSpans *TimeRange `json:"long_spans,omitempty"`
	// Created is the time at which the block was written.
	Created time.Time `json:"created"`
	// Received is the time at which the last span reached a replica or block-builder, zero if unknown.
	Received time.Time `json:"received,omitzero"`
	Spans    int64     `json:"spans"`
	Traces   int64     `json:"traces"`
	Errors   int64     `json:"error_spans"`
	// Level is the number of merges behind the block, 0 for a block written from recent
	// data.
	Level int `json:"level"`
	// DataBytes and ResourcesBytes are the sizes of the two files. The metadata of
	// data.parquet starts at offset DataIndex.
	DataBytes      int64 `json:"data_bytes"`
	DataIndex      int64 `json:"data_index"`
	ResourcesBytes int64 `json:"resources_bytes"`
	// ResourcesRaw is the size of the resources and scopes before compression, 0 in blocks of earlier releases. A
	// reader holds them all in memory.
	ResourcesRaw int64 `json:"resources_raw_bytes,omitempty"`
	// ServicesListed reports that the column service_name of resources.parquet has exactly the service.name of each
	// resource, so that readers need not decode the resources for it. Only blocks with many resources say so.
	ServicesListed bool `json:"services_listed,omitempty"`
	// ServicesAt is an offset in resources.parquet from which on it has all that reading the listed services takes, and
	// ServicesCRC the CRC-32C of those bytes. With 0, readers fetch the whole file.
	ServicesAt  int64  `json:"services_at,omitempty"`
	ServicesCRC uint32 `json:"services_crc32c,omitempty"`
	// DataIndexCRC is the CRC-32C of the metadata of data.parquet, and ResourcesCRC that of resources.parquet. They are 0
	// in blocks of earlier releases.
	DataIndexCRC uint32 `json:"data_index_crc32c,omitempty"`
	ResourcesCRC uint32 `json:"resources_crc32c,omitempty"`
	MinTrace     HexID  `json:"min_trace_id"`
	MaxTrace     HexID  `json:"max_trace_id"`
	// Groups are the row groups in file order.
	Groups []Group `json:"row_groups"`
	// Fields are the attribute keys of spans, events, links, resources and scopes, with
	// their types.
	Fields []Field `json:"fields"`
	// FieldsTruncated reports that span attributes are missing in Fields because there
	// are too many. They are in the overflow list.
	FieldsTruncated bool `json:"fields_truncated,omitempty"`
	// ColumnKeysListed reports that truncated Fields still have every type of each key with a column.
	ColumnKeysListed bool `json:"column_keys_listed,omitempty"`
	// PlainKeysListed reports the same of each key without an ID, see [columnar.KeyHasID].
	PlainKeysListed bool `json:"plain_keys_listed,omitempty"`
	// OtherFieldsTruncated reports that keys of other scopes than spans may be missing, however short the list is.
	// FieldsTruncated is then set too.
	OtherFieldsTruncated bool `json:"other_fields_truncated,omitempty"`
	// Replaces lists the blocks that this one hides: readers skip them while they still exist. It is no proof that this
	// block has their spans, see Settled.
	Replaces []ID `json:"replaces,omitempty"`
	// Settled reports that this block, or one that it was merged from, was compared with the blocks of its time. It may
	// then lack those spans of the blocks in Replaces that a block with a later Received has.
	Settled bool `json:"settled,omitempty"`
	// DisjointFrom lists blocks of its time that have none of its spans; see [Meta.MayShareSpans].
	DisjointFrom []ID `json:"disjoint_from,omitempty"`
	// SharesWith lists blocks in which a comparison has found some of its spans. It only guides further merges.
	SharesWith []ID `json:"shares_with,omitempty"`
}

// Group describes one row group, so that readers can skip it.
type Group struct {
	Rows   int   `json:"rows"`
	Traces int   `json:"traces"`
	Start  int64 `json:"start_unix_nano"`
	End    int64 `json:"end_unix_nano"`
	Bytes  int64 `json:"bytes"`
	Min    HexID `json:"min_trace_id"`
	Max    HexID `json:"max_trace_id"`
}

// Field is an attribute key with its scope and type, for example "span",
// "http.method", "string".
type Field struct {
	Scope string `json:"scope"`
	Key   string `json:"key"`
	Type  string `json:"type"`
	// Overflow marks an attribute that has a column but also values in the overflow
	// list, because the column cannot store them exactly.
	Overflow bool `json:"overflow,omitempty"`
}

// HexID is a trace id that is encoded as hex text.
type HexID trace.ID

// MarshalText implements encoding.TextMarshaler.
func (h HexID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (h *HexID) UnmarshalText(b []byte) error {
	if len(b) != 32 {
		return fmt.Errorf("trace id of %d hex digits", len(b))
	}
	_, err := hex.Decode(h[:], b)
	return err
}

var typeNames = [...]string{columnar.String: "string", columnar.Int: "int", columnar.Float: "double", columnar.Bool: "bool", columnar.Bytes: "bytes", columnar.Other: "other"}

func typeName(t columnar.Type) string {
	if t&columnar.Array != 0 {
		return typeName(t.Elem()) + "[]"
	}
	if int(t) < len(typeNames) {
		return typeNames[t]
	}
	return ""
}

func parseType(s string) columnar.Type {
	if n := len(s); n > 2 && s[n-2:] == "[]" {
		return parseType(s[:n-2]) | columnar.Array
	}
	for i, name := range typeNames {
		if name == s && s != "" {
			return columnar.Type(i)
		}
	}
	return columnar.Nil
}

func parseScope(s string) columnar.Scope {
	for _, c := range []columnar.Scope{columnar.ScopeSpan, columnar.ScopeResource, columnar.ScopeEvent, columnar.ScopeLink, columnar.ScopeInstrumentation} {
		if c.String() == s {
			return c
		}
	}
	return columnar.ScopeNone
}

// ParseMeta decodes and checks a meta.json.
func ParseMeta(b []byte) (*Meta, error) {
	if len(b) > MaxStoredMeta {
		return nil, fmt.Errorf("parse %s: larger than %d bytes", MetaName, MaxStoredMeta)
	}
	if err := checksum.CheckJSON(b); err != nil {
		return nil, fmt.Errorf("parse %s: %w", MetaName, err)
	}
	m := new(Meta)
	if err := unmarshalMeta(b, m); err != nil {
		return nil, fmt.Errorf("parse %s: %w", MetaName, err)
	}
	if m.Format != "" {
		return parseTempoMeta(b)
	}
	if m.Version > Version {
		return nil, &ForeignError{Format: fmt.Sprint("version ", m.Version), Start: m.Start, End: m.End}
	}
	return m, m.Check()
}

// unmarshalMeta is json.Unmarshal, which would take longer for the 20,000 keys of a block than fetching them does. The
// faster library has no limit for nesting, so it gets no text that could be nested deeply.
func unmarshalMeta(b []byte, m *Meta) error {
	const harmlessDepth = 3 * columnar.MaxFields
	if fields := bytes.Count(b, []byte(`{"scope":`)); fields > 0 {
		m.Fields = make([]Field, 0, fields)
	}
	if bytes.Count(b, []byte("{"))+bytes.Count(b, []byte("[")) <= harmlessDepth && fastjson.Unmarshal(b, m) == nil {
		return nil
	}
	*m = Meta{}
	return json.Unmarshal(b, m) // its errors are clearer too
}

// Check validates the values that the rest of the package relies on.
func (m *Meta) Check() error {
	if m.Version < versionNoArrays {
		return fmt.Errorf("check %s: format version %d", MetaName, m.Version)
	}
	var rows int64
	for _, g := range m.Groups {
		if g.Rows <= 0 || g.Traces <= 0 || g.Traces > g.Rows {
			return fmt.Errorf("check %s: row group of %d rows and %d traces", MetaName, g.Rows, g.Traces)
		}
		rows += int64(g.Rows)
	}
	if rows != m.Spans || m.DataIndex < 4 || m.DataIndex > m.DataBytes || m.ResourcesBytes < 0 {
		return fmt.Errorf("check %s: %d rows in groups, %d spans, %d bytes", MetaName, rows, m.Spans, m.DataBytes)
	}
	return nil
}

// Bytes returns the stored size of the block without meta.json.
func (m *Meta) Bytes() int64 { return m.DataBytes + m.ResourcesBytes }

// overflowIndex returns the index of the overflow lists of the block.
func (m *Meta) overflowIndex() *OverflowIndex {
	truncated := m.FieldsTruncated || len(m.Fields) == columnar.MaxFields // earlier versions did not say so
	x := &OverflowIndex{Fields: m.fields(), Truncated: truncated, Split: map[Attr]bool{}}
	x.columnKeysListed, x.plainKeysListed = m.ColumnKeysListed, m.PlainKeysListed
	x.lacksOthers = m.OtherFieldsTruncated
	for _, f := range m.Fields {
		if f.Overflow && parseScope(f.Scope) == columnar.ScopeSpan {
			x.Split[Attr{f.Key, parseType(f.Type)}] = true
		}
	}
	return x
}

// fields converts Meta.Fields to the types that queries use.
func (m *Meta) fields() []columnar.Field {
	out := make([]columnar.Field, 0, len(m.Fields))
	for _, f := range m.Fields {
		if s, t := parseScope(f.Scope), parseType(f.Type); s != columnar.ScopeNone && t != columnar.Nil {
			out = append(out, columnar.Field{Scope: s, Key: f.Key, Type: t})
		}
	}
	return out
}
