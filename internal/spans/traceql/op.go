package traceql

// Op is an operator.
type Op uint8

// The operators. Structural ones with Not are negated, those with Union return both sides.
const (
	OpNone Op = iota
	OpAdd
	OpSub
	OpMul
	OpDiv
	OpMod
	OpPow
	OpEq
	OpNe
	OpLt
	OpLe
	OpGt
	OpGe
	OpMatch
	OpNotMatch
	OpAnd
	OpOr
	OpNot
	OpChild      // >: right spans that are children of a left one
	OpParent     // <: right spans that are parents of a left one
	OpDescendant // >>
	OpAncestor   // <<
	OpSibling    // ~
	OpNotChild   // !>
	OpNotParent  // !<
	OpNotDescendant
	OpNotAncestor
	OpNotSibling
	OpUnionChild // &>
	OpUnionParent
	OpUnionDescendant
	OpUnionAncestor
	OpUnionSibling
	OpTopK
	OpBottomK
)

var opNames = [...]string{"", "+", "-", "*", "/", "%", "^", "=", "!=", "<", "<=", ">", ">=", "=~", "!~", "&&", "||", "!",
	">", "<", ">>", "<<", "~", "!>", "!<", "!>>", "!<<", "!~", "&>", "&<", "&>>", "&<<", "&~", "topk", "bottomk"}

// String returns the operator in TraceQL.
func (o Op) String() string { return opNames[o] }

// Arithmetic reports + - * / % ^.
func (o Op) Arithmetic() bool { return o >= OpAdd && o <= OpPow }

// Comparison reports = != < <= > >=.
func (o Op) Comparison() bool { return o >= OpEq && o <= OpGe }

// Regex reports =~ and !~ on strings.
func (o Op) Regex() bool { return o == OpMatch || o == OpNotMatch }

// Boolean reports && and ||.
func (o Op) Boolean() bool { return o == OpAnd || o == OpOr }

// Structural reports operators on the tree of a trace.
func (o Op) Structural() bool { return o >= OpChild && o <= OpUnionSibling }

// Negated reports structural operators with !.
func (o Op) Negated() bool { return o >= OpNotChild && o <= OpNotSibling }

// Union reports structural operators with &.
func (o Op) Union() bool { return o >= OpUnionChild && o <= OpUnionSibling }

// Relation returns the structural operator without ! or &.
func (o Op) Relation() Op {
	switch {
	case o.Negated():
		return o - OpNotChild + OpChild
	case o.Union():
		return o - OpUnionChild + OpChild
	}
	return o
}

// structural converts an operator between spansets to the structural operator it stands for there.
func (o Op) structural() Op {
	switch o {
	case OpGt:
		return OpChild
	case OpLt:
		return OpParent
	case OpNotMatch:
		return OpNotSibling
	}
	return o
}

// Precedences, low to high. All operators except ^ are left-associative.
const (
	precBool = iota + 1
	precCompare
	precAdd
	precNot
	precMul
	precPow
	precMinus
)

func (o Op) precedence() int {
	switch {
	case o.Boolean():
		return precBool
	case o.Comparison(), o.Regex(), o.Structural():
		return precCompare
	case o == OpAdd, o == OpSub:
		return precAdd
	case o == OpNot:
		return precNot
	case o == OpMul, o == OpDiv, o == OpMod:
		return precMul
	case o == OpPow:
		return precPow
	}
	return 0
}
