package readplan

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/columnar"
	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
)

// Needs lists what a loop reads of each segment.
type Needs struct {
	Columns    []Column
	Traces     bool // Segment.Traces or Segment.Find
	Tables     bool // Segment.Table
	Services   bool // Segment.Table, only for service.name
	Attributes bool // all attributes of spans
	Overflow   bool // the attributes of spans that have no column
	Spans      bool // Segment.Spans
	Keys       bool // Info.Fields, where the metadata does not have them
	// Wide marks a loop over so many attributes that their values would displace all others from a cache.
	Wide bool
	// OnlyRoots marks a loop that skips the columns with [columnar.ColumnStats.OnlyChildren].
	OnlyRoots bool
	// FewSteps is set by storage for a loop whose time is that of its round trips, so that spare bytes cost little.
	FewSteps bool
	// Known reports the keys that a list of tags has found so far; their columns are not read ahead. It may be nil.
	// Storage calls it only on the goroutine of a read.
	Known func(scope columnar.Scope, key string) bool
	// IDs restricts the plan to the segments that may have one of these traces, in ascending order.
	IDs []trace.ID
}

// Column names the columns that Segment.Columns returns.
type Column struct {
	Scope columnar.Scope
	Key   string
	// Equals is set if the column is only read where its bloom filter has this string.
	Equals []byte
	// Compared is String or Float if the attribute is only compared with a string or a number, else Nil.
	Compared columnar.Type
	// Exists is set if the attribute is only compared with nil.
	Exists bool
	// ForKey is set if KeyResource, with its table, is only read for this attribute.
	ForKey string
	// ForService is set if KeyResource is only read for service.name.
	ForService bool
}

// Clone returns a copy to which needs can be added.
func (n Needs) Clone() Needs {
	n.Columns = slices.Clip(n.Columns)
	return n
}

// Add adds columns.
func (n *Needs) Add(scope columnar.Scope, keys ...string) {
	for _, key := range keys {
		n.Columns = append(n.Columns, Column{Scope: scope, Key: key})
	}
}

// AddSummaries adds the times and the root of traces.
func (n *Needs) AddSummaries() {
	n.Add(columnar.ScopeTrace,
		columnar.KeyTraceStart, columnar.KeyTraceEnd, columnar.KeyTraceRootName, columnar.KeyTraceRootService)
}

// AddStage adds what the evaluation of a pipeline or one of its stages reads.
func (n *Needs) AddStage(stage traceql.Stage) {
	switch x := stage.(type) {
	case *traceql.Pipeline:
		for _, inner := range x.Stages {
			n.AddStage(inner)
		}
	case *traceql.Filter:
		n.AddExpr(x.Expr)
	case *traceql.SpansetOp:
		if n.Traces = true; x.Op.Structural() {
			n.addTree()
		}
		n.AddStage(x.Left)
		n.AddStage(x.Right)
	case *traceql.Select: // only results show these attributes
	default:
		n.Traces = true
		traceql.WalkFields(&traceql.Pipeline{Stages: []traceql.Stage{x}}, func(f traceql.Field) {
			if a, ok := f.(*traceql.Attr); ok {
				n.AddAttr(a)
			}
		})
	}
}

// AddExpr adds what the evaluation of an expression reads.
func (n *Needs) AddExpr(f traceql.Field) {
	switch x := f.(type) {
	case *traceql.Attr:
		n.AddAttr(x)
	case *traceql.Unary:
		n.AddExpr(x.Expr)
	case *traceql.Binary:
		a, isAttr := x.Left.(*traceql.Attr)
		lit, isLit := x.Right.(*traceql.Lit)
		if isAttr && isLit && !a.Parent {
			n.addAttr(a, comparedWith(x.Op, lit))
			return
		}
		n.AddExpr(x.Left)
		n.AddExpr(x.Right)
	}
}

// comparedWith returns a Column without a name.
func comparedWith(op traceql.Op, lit *traceql.Lit) (c Column) {
	switch lit.Value.Type {
	case traceql.TypeString:
		if c.Compared = columnar.String; op == traceql.OpEq {
			c.Equals = []byte(lit.Value.Str)
		}
	case traceql.TypeInt, traceql.TypeFloat, traceql.TypeDuration:
		c.Compared = columnar.Float
	case traceql.TypeNil:
		c.Exists = true
	}
	return c
}

// AddAttr adds the columns of an attribute or intrinsic.
func (n *Needs) AddAttr(a *traceql.Attr) { n.addAttr(a, Column{}) }

func (n *Needs) addAttr(a *traceql.Attr, use Column) {
	if a.Parent {
		n.addTree()
	}
	if a.Intrinsic != traceql.NotIntrinsic {
		n.addIntrinsic(a.Intrinsic)
		return
	}
	if a.Scope == traceql.ScopeSpan || a.Scope == traceql.ScopeNone {
		use.Scope, use.Key = columnar.ScopeSpan, a.Name
		n.Columns = append(n.Columns, use)
	}
	switch a.Scope {
	case traceql.ScopeResource, traceql.ScopeNone:
		if a.Name == columnar.ServiceAttr {
			n.AddServices()
		} else {
			n.addTable(columnar.KeyResource)
			n.Columns[len(n.Columns)-1].ForKey = a.Name
		}
	case traceql.ScopeInstrumentation:
		n.addTable(columnar.KeyScope)
	case traceql.ScopeEvent:
		n.Add(columnar.ScopeIntrinsic, columnar.KeyEvents)
	case traceql.ScopeLink:
		n.Add(columnar.ScopeIntrinsic, columnar.KeyLinks)
	}
}

var intrinsicKeys = map[traceql.Intrinsic][]string{
	traceql.Duration:            {columnar.KeyDuration},
	traceql.Name:                {columnar.KeyName},
	traceql.Status:              {columnar.KeyStatus},
	traceql.StatusMessage:       {columnar.KeyStatusMessage},
	traceql.Kind:                {columnar.KeyKind},
	traceql.SpanID:              {columnar.KeySpanID},
	traceql.ParentID:            {columnar.KeyParentID},
	traceql.NestedSetLeft:       {columnar.KeyNestedLeft},
	traceql.NestedSetRight:      {columnar.KeyNestedRight},
	traceql.NestedSetParent:     {columnar.KeyNestedParent},
	traceql.EventName:           {columnar.KeyEvents},
	traceql.EventTimeSinceStart: {columnar.KeyEvents, columnar.KeyStart},
	traceql.LinkTraceID:         {columnar.KeyLinks},
	traceql.LinkSpanID:          {columnar.KeyLinks},
}

func (n *Needs) addIntrinsic(i traceql.Intrinsic) {
	switch i {
	case traceql.TraceID:
		n.Traces = true
	case traceql.TraceDuration, traceql.TraceRootName, traceql.TraceRootService:
		n.AddSummaries()
	case traceql.InstrumentationName, traceql.InstrumentationVersion:
		n.addTable(columnar.KeyScope)
	case traceql.ChildCount, traceql.ParentSpan:
		n.addTree()
	default:
		n.Add(columnar.ScopeIntrinsic, intrinsicKeys[i]...)
	}
}

func (n *Needs) addTable(key string) {
	n.Tables = true
	n.Add(columnar.ScopeIntrinsic, key)
}

// AddServices adds the service.name of each row. A segment with KeyService reads that in the place of KeyResource.
func (n *Needs) AddServices() {
	n.Services = true
	n.Columns = append(n.Columns, Column{Scope: columnar.ScopeIntrinsic, Key: columnar.KeyResource, ForService: true})
}

func (n *Needs) addTree() {
	n.Traces = true
	n.Add(columnar.ScopeIntrinsic, columnar.KeyNestedLeft, columnar.KeyNestedRight, columnar.KeyNestedParent)
}
