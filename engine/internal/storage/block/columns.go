package block

import (
	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/engine/internal/columnar/groupset"
	"github.com/ringctl/ringctl/engine/internal/columnar/parquet"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// Fixed columns in the order of data.parquet. Attribute columns follow them.
const (
	ColTraceID = iota
	ColSpanID
	ColParentID // stored only where the nested set does not determine it
	ColNestedLeft
	ColNestedRight
	ColNestedParent
	ColTraceStart
	ColStartOffset
	ColDuration
	ColName
	ColKind
	ColStatus
	ColStatusMessage
	ColTraceState
	ColFlags
	ColResource
	ColScope
	ColDroppedAttributes
	ColDroppedEvents
	ColDroppedLinks
	ColEvents
	ColLinks
	ColExtra
	ColTraceDuration
	ColRootName
	ColRootService
	ColTraceSpans
	ColTraceErrors
	ColOverflowKey
	ColOverflowValue
	FixedColumns
)

// fixedLeaves describes the fixed columns. Per-trace columns have a value on the
// first row of each trace only.
func fixedLeaves() []parquet.Leaf {
	return []parquet.Leaf{
		ColTraceID:           {Name: "trace_id", Kind: parquet.Fixed16, Bloom: true},
		ColSpanID:            {Name: "span_id", Kind: parquet.Fixed8, Hint: parquet.Raw},
		ColParentID:          {Name: "parent_span_id", Kind: parquet.Fixed8, Optional: true, Hint: parquet.Raw},
		ColNestedLeft:        {Name: "nested_left", Kind: parquet.Int32, Hint: parquet.Delta},
		ColNestedRight:       {Name: "nested_right", Kind: parquet.Int32, Hint: parquet.Delta},
		ColNestedParent:      {Name: "nested_parent", Kind: parquet.Int32},
		ColTraceStart:        {Name: "trace_start", Kind: parquet.Timestamp, Hint: parquet.Plain},
		ColStartOffset:       {Name: "start_offset", Kind: parquet.Int64, Hint: parquet.Ascending},
		ColDuration:          {Name: "duration", Kind: parquet.Int64, Hint: parquet.Delta},
		ColName:              {Name: "name", Kind: parquet.String},
		ColKind:              {Name: "kind", Kind: parquet.Int32},
		ColStatus:            {Name: "status_code", Kind: parquet.Int32},
		ColStatusMessage:     {Name: "status_message", Kind: parquet.String, Optional: true},
		ColTraceState:        {Name: "trace_state", Kind: parquet.String, Optional: true},
		ColFlags:             {Name: "flags", Kind: parquet.Int32, Optional: true},
		ColResource:          {Name: "resource_id", Kind: parquet.Int32},
		ColScope:             {Name: "scope_id", Kind: parquet.Int32},
		ColDroppedAttributes: {Name: "dropped_attributes_count", Kind: parquet.Int32, Optional: true},
		ColDroppedEvents:     {Name: "dropped_events_count", Kind: parquet.Int32, Optional: true},
		ColDroppedLinks:      {Name: "dropped_links_count", Kind: parquet.Int32, Optional: true},
		ColEvents:            {Name: "events", Kind: parquet.Blob, Optional: true, Hint: parquet.Plain},
		ColLinks:             {Name: "links", Kind: parquet.Blob, Optional: true, Hint: parquet.Plain},
		ColExtra:             {Name: "extra", Kind: parquet.Blob, Optional: true, Hint: parquet.Plain},
		ColTraceDuration:     {Name: "trace_duration", Kind: parquet.Int64, Optional: true},
		ColRootName:          {Name: "root_name", Kind: parquet.String, Optional: true},
		ColRootService:       {Name: "root_service", Kind: parquet.String, Optional: true},
		ColTraceSpans:        {Name: "trace_span_count", Kind: parquet.Int32, Optional: true},
		ColTraceErrors:       {Name: "trace_error_count", Kind: parquet.Int32, Optional: true},
		ColOverflowKey:       {Name: "span_overflow", List: "key", Kind: parquet.String, Optional: true},
		ColOverflowValue:     {Name: "span_overflow", List: "value", Kind: parquet.Blob, Optional: true},
	}
}

// Attr identifies an attribute column of spans. Type is String, Int, Float, Bool or
// an array of one of these.
type Attr struct {
	Key  string
	Type columnar.Type
}

// Column holds the values of one column for a set of spans.
//
//	Codes with Dict     strings and blobs: entry code-1 of Dict, 0 = none
//	Codes without Dict  small numbers themselves, as 32-bit two's complement
//	Ints                integers; bits of a float; 0 and 1; a span id as a big-endian number
//
// Without Rows there is an entry for every row, otherwise one for each of Rows,
// which ascend. In a list (Lens set, and Rows) the entries of Rows[i] are the next
// Lens[i], which is never 0 in a column of arrays.
type Column struct {
	Rows  []uint32
	Lens  []uint32
	Codes []uint32
	Ints  []int64
	Dict  *parquet.Dict
	// Plain marks a Dict whose entries rarely repeat.
	Plain bool
}

// Len returns the number of entries.
func (c *Column) Len() int { return max(len(c.Codes), len(c.Ints)) }

// rowCount returns the number of rows with a value. It requires Rows.
func (c *Column) rowCount() int {
	if c.Lens != nil {
		return len(c.Lens)
	}
	return c.Len()
}

// Columns holds a set of spans as columns, in any order. Writer.Seal turns it into
// a block. Readers may share it while it does not change.
type Columns struct {
	Rows int
	// Trace is the index in IDs of each row's trace.
	Trace []uint32
	IDs   []trace.ID
	// Excluded marks traces, by index in IDs, that Seal leaves out. It may be nil.
	Excluded []bool
	// Start is the start time of each span in Unix nanoseconds.
	Start []int64
	// Content is the hash of each span. If it is nil, Seal computes it.
	Content []trace.Content
	// Fixed holds the fixed columns that each span has by itself: span and parent id,
	// duration, name, kind, status, status message, trace state, flags, resource,
	// scope, dropped counts, events, links, extra and overflow. Parent ids are set for
	// each row, 0 for roots. The columns that Seal computes stay empty.
	Fixed [FixedColumns]Column
	// Attrs are the attribute columns.
	Attrs []AttrColumn
	// Resources and Scopes are the tables that the resource and scope columns index,
	// from 0.
	Resources, Scopes []trace.Group
	// Tables replaces Resources and Scopes if both are nil. Recent data has them in this form.
	Tables [2]groupset.List
}

// tables returns the resources and the scopes.
func (c *Columns) tables() tables {
	if c.Resources == nil && c.Scopes == nil {
		return tablesOf(c.Tables)
	}
	return tablesOf([2]groupset.List{groupset.Of(c.Resources), groupset.Of(c.Scopes)})
}

// AttrColumn is an attribute column.
type AttrColumn struct {
	Attr
	Column
}

// kindOfType returns the Parquet kind of an attribute column, or of the elements of
// an array column.
func kindOfType(t columnar.Type) parquet.Kind {
	switch t.Elem() {
	case columnar.Int:
		return parquet.Int64
	case columnar.Float:
		return parquet.Double
	case columnar.Bool:
		return parquet.Bool
	}
	return parquet.String
}

// typeOfKind is the inverse of kindOfType.
func typeOfKind(k parquet.Kind) (columnar.Type, bool) {
	switch k {
	case parquet.Int64:
		return columnar.Int, true
	case parquet.Double:
		return columnar.Float, true
	case parquet.Bool:
		return columnar.Bool, true
	case parquet.String:
		return columnar.String, true
	}
	return columnar.Nil, false
}
