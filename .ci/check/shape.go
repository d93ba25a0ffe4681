package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// maxOperands bounds the operands that && and || join in one condition.
const maxOperands = 4

// finding is a piece of code that does too much at once.
type finding struct {
	from, to token.Pos
	text     string
}

// findPacked returns the statements and conditions of a file that a reader would have to take apart.
func findPacked(file *ast.File) (found []finding) {
	const packedAssignment = "several values are assigned at once; give each one a statement"
	exempt := map[ast.Node]bool{}
	for node := range ast.Preorder(file) {
		if exempt[node] {
			continue
		}
		switch n := node.(type) {
		case *ast.IfStmt:
			if assignsField(n.Init) {
				found = append(found, finding{n.Pos(), n.Pos(), "a field is assigned in the header of an if; assign it before"})
			}
		case *ast.ForStmt: // its header has room for only one statement in each place
			exempt[n.Init] = true
			exempt[n.Post] = true
		case *ast.AssignStmt:
			if len(n.Rhs) > 1 && !isSwap(n) {
				found = append(found, finding{n.Pos(), n.End(), packedAssignment})
			}
		case *ast.ValueSpec:
			if len(n.Values) > 1 {
				found = append(found, finding{n.Pos(), n.End(), packedAssignment})
			}
		case *ast.BinaryExpr:
			if count := countOperands(n, exempt); count > maxOperands {
				text := fmt.Sprintf("a condition has %d operands; the maximum is %d, so name its parts", count, maxOperands)
				found = append(found, finding{n.Pos(), n.End(), text})
			}
		}
	}
	return found
}

// countOperands counts the operands of a condition. It adds the parts of the condition to counted.
func countOperands(x ast.Expr, counted map[ast.Node]bool) int {
	switch x := ast.Unparen(x).(type) {
	case *ast.UnaryExpr:
		if x.Op == token.NOT {
			return countOperands(x.X, counted)
		}
	case *ast.BinaryExpr:
		if x.Op == token.LAND || x.Op == token.LOR {
			counted[x] = true
			return countOperands(x.X, counted) + countOperands(x.Y, counted)
		}
	}
	return 1
}

// isSwap reports whether an assignment only exchanges the values of its targets.
func isSwap(s *ast.AssignStmt) bool {
	return s.Tok == token.ASSIGN && slices.Equal(sortedTexts(s.Lhs), sortedTexts(s.Rhs))
}

func sortedTexts(expressions []ast.Expr) (texts []string) {
	for _, x := range expressions {
		texts = append(texts, types.ExprString(x))
	}
	slices.Sort(texts)
	return texts
}

// assignsField reports whether a statement changes a field, or an element of one.
func assignsField(s ast.Stmt) bool {
	var targets []ast.Expr
	switch s := s.(type) {
	case *ast.AssignStmt:
		targets = s.Lhs
	case *ast.IncDecStmt:
		targets = []ast.Expr{s.X}
	}
	return slices.ContainsFunc(targets, isField)
}

func isField(x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.SelectorExpr:
		return true
	case *ast.IndexExpr:
		return isField(x.X)
	case *ast.StarExpr:
		return isField(x.X)
	}
	return false
}
