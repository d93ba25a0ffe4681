package traceapi

import "time"

// SizePath is the path of a [Size]. Its parameters are start and end in Unix seconds, and limit for each ranking.
const SizePath = "/api/size"

// Size describes what takes the space in the blocks of a tenant.
type Size struct {
	// Blocks counts the blocks with spans in the requested range. They count as a whole, and reach from Start to End.
	Blocks int       `json:"blocks"`
	Start  time.Time `json:"start,omitzero"`
	End    time.Time `json:"end,omitzero"`
	// Bytes is the exact size of their objects in the bucket.
	Bytes int64 `json:"bytes"`
	// UnlistedBytes is the size of the tenant's objects, of any time, that belong to no block which queries read. These
	// are mostly merged blocks that wait for their deletion.
	UnlistedBytes int64 `json:"unlistedBytes"`
	// MeasuredBlocks counts the blocks whose columns were measured. If it is below Blocks, all figures are estimates.
	MeasuredBlocks int `json:"measuredBlocks"`
	// SampledSpans counts the spans by which shared columns were divided.
	SampledSpans int `json:"sampledSpans"`

	// Attributes and Others together divide Bytes, before a limit cuts them. So do Services, and so do SpanNames.
	Attributes []SizeShare `json:"attributes"`
	Others     []SizeShare `json:"others"`
	Services   []SizeShare `json:"services"`
	SpanNames  []SizeShare `json:"spanNames"`
	// Traces names the traces with the most spans.
	Traces []SizeShare `json:"traces"`

	// Missing names the blocks that could not be read, each with the reason.
	Missing []string `json:"missing,omitempty"`
}

// SizeShare is an entry of a ranking.
type SizeShare struct {
	// Name is an attribute as in TraceQL, a service, a span name or a trace ID. A name in brackets describes other
	// content.
	Name string `json:"name"`
	// Service is set for a span name.
	Service string `json:"service,omitempty"`
	Bytes   int64  `json:"bytes"`
	// Spans is set for a trace. It includes the copies in blocks that are not merged yet.
	Spans int64 `json:"spans,omitempty"`
	// Estimated is false if Bytes is the size of columns that contain nothing else.
	Estimated bool `json:"estimated"`
}
