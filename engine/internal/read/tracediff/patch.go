package tracediff

import "encoding/json"

// The formats of a comparison.
const (
	FormatPatch    = "trace-patch-v0"
	FormatSummary  = "trace-summary-v0-native"
	FormatComposed = "trace-summary-v0-composed"
)

// Patch lists the differences span by span.
type Patch struct {
	Version  string     `json:"version"`
	Base     Side       `json:"base"`
	Compare  Side       `json:"compare"`
	Stats    PatchStats `json:"stats"`
	Modified []Modified `json:"modified"`
	Added    []Unpaired `json:"added"`
	Removed  []Unpaired `json:"removed"`
	Warnings []Warning  `json:"warnings"`
}

// Side names one of the traces.
type Side struct {
	TraceID   string `json:"traceId"`
	SpanCount int    `json:"spanCount"`
}

// Counts counts the entries of a patch.
type Counts struct {
	Matched    int `json:"matchedSpans"`
	Modified   int `json:"modifiedSpans"`
	Added      int `json:"addedSpans"`
	Removed    int `json:"removedSpans"`
	Fields     int `json:"fieldChanges"`
	Attributes int `json:"attributeChanges"`
}

// PatchStats has the totals of a patch. Events are not compared, and a patch is never truncated.
type PatchStats struct {
	BaseSpans    int `json:"spanCountA"`
	CompareSpans int `json:"spanCountB"`
	Counts
	Events    int  `json:"eventChanges"`
	Truncated bool `json:"truncated"`
}

// Place locates a span in its trace.
type Place struct {
	Path []int `json:"path"`
	operation
}

// Modified is a pair of spans that differ. Its place is in the second trace.
type Modified struct {
	Span    Place    `json:"span"`
	Changes []Change `json:"changes"`
}

// Change is one difference of a pair. Op is add, remove or modify.
type Change struct {
	Op     string `json:"op"`
	Target Target `json:"target"`
	Before any    `json:"before"`
	After  any    `json:"after"`
}

// Target names a field, an attribute, the path of a removed span, or the parent and the index of an added one.
type Target struct {
	Type       string `json:"type"`
	Name       string `json:"name,omitempty"`
	Scope      string `json:"scope,omitempty"`
	Key        string `json:"key,omitempty"`
	Path       []int  `json:"path,omitempty"`
	ParentPath []int  `json:"parentPath,omitempty"`
	Index      *int   `json:"index,omitempty"`
}

// Unpaired is a span that only one trace has.
type Unpaired struct {
	Target Target `json:"target"`
	Span   struct {
		Place
		Duration int64  `json:"duration_nanos"`
		Status   string `json:"status"`
	} `json:"span"`
}

// Warning names a weakness of the comparison.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

func (t *tree) side() Side { return Side{t.id.String(), len(t.spans)} }

func unpaired(n *node, target Target) (u Unpaired) {
	u.Target = target
	u.Target.Type = "span"
	u.Span.Place = Place{n.path(), n.operation}
	u.Span.Duration = n.duration()
	u.Span.Status = n.status
	return u
}

// Patch returns the differences span by span.
func (d *Diff) Patch() *Patch {
	p := &Patch{Version: FormatPatch, Base: d.base.side(), Compare: d.compare.side(), Warnings: d.warnings(),
		Modified: []Modified{}, Added: []Unpaired{}, Removed: []Unpaired{}}
	stats := &p.Stats
	for _, n := range d.compare.spans {
		if n.twin == nil {
			p.Added = append(p.Added, unpaired(n, Target{ParentPath: n.parent.path(), Index: &n.index}))
			continue
		}
		stats.Matched++
		list := changes(n)
		for _, c := range list {
			if c.Target.Type == "field" {
				stats.Fields++
			} else {
				stats.Attributes++
			}
		}
		if len(list) > 0 {
			p.Modified = append(p.Modified, Modified{Place{n.path(), n.operation}, list})
		}
	}
	for _, n := range d.base.spans {
		if n.twin == nil {
			p.Removed = append(p.Removed, unpaired(n, Target{Path: n.path()}))
		}
	}
	stats.BaseSpans = p.Base.SpanCount
	stats.CompareSpans = p.Compare.SpanCount
	stats.Modified = len(p.Modified)
	stats.Added = len(p.Added)
	stats.Removed = len(p.Removed)
	return p
}

// maxAttached bounds the patch in a [Composed], in bytes.
const maxAttached = 64 << 10

// Composed is the summary, with the patch if that is small and else with its size.
type Composed struct {
	Version string          `json:"version"`
	Summary *Summary        `json:"summary"`
	Patch   json.RawMessage `json:"patch,omitempty"`
	Omitted *Omission       `json:"patchOmitted,omitempty"`
}

// Omission stands for a large patch.
type Omission struct {
	Bytes  int    `json:"bytes"`
	Reason string `json:"reason"`
}

// Composed returns both views of the differences.
func (d *Diff) Composed() (*Composed, error) {
	p := d.Patch()
	text, err := json.Marshal(p)
	c := &Composed{Version: FormatComposed, Summary: d.Summary(p), Patch: text}
	if len(text) > maxAttached {
		c.Patch = nil
		c.Omitted = &Omission{len(text), "over_budget"}
	}
	return c, err
}
