package traceql

// WalkFields calls f for every expression of a pipeline and each of its operands.
func WalkFields(p *Pipeline, f func(Field)) {
	for _, x := range p.Stages {
		walkStage(x, f)
	}
}

func walkStage(x Stage, f func(Field)) {
	switch x := x.(type) {
	case *Filter:
		walkField(x.Expr, f)
	case *Pipeline:
		WalkFields(x, f)
	case *SpansetOp:
		walkStage(x.Left, f)
		walkStage(x.Right, f)
	case *Group:
		walkField(x.Expr, f)
	case *Select:
		for _, a := range x.Attrs {
			f(a)
		}
	case *ScalarFilter:
		walkScalar(x.Left, f)
		walkScalar(x.Right, f)
	}
}

func walkScalar(x Scalar, f func(Field)) {
	switch x := x.(type) {
	case *Aggregate:
		walkField(x.Expr, f)
	case *ScalarOp:
		walkScalar(x.Left, f)
		walkScalar(x.Right, f)
	case *PipelineScalar:
		WalkFields(x.Pipeline, f)
		walkField(x.Aggregate.Expr, f)
	}
}

func walkField(x Field, f func(Field)) {
	f(x)
	switch x := x.(type) {
	case *Unary:
		walkField(x.Expr, f)
	case *Binary:
		walkField(x.Left, f)
		walkField(x.Right, f)
	}
}

// WithoutPos returns the attribute as a map key, which is equal wherever a query mentions it.
func (a *Attr) WithoutPos() Attr {
	k := *a
	k.Pos = 0
	return k
}
