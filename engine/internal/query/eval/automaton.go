package eval

import (
	"encoding/binary"
	"math"
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

// automaton matches a regular expression with one lookup for each character. Package regexp follows all alternatives
// at each position, which takes more than ten times as long for "(?i).*refund.*" on prose. An automaton is immutable.
//
// Characters that the expression treats alike form a class. A state is the offset of its row in next, which has an
// entry for each class, and a last one for the end of the text.
type automaton struct {
	next    []uint16
	row     int
	ascii   [utf8.RuneSelf]uint16 // classes
	starts  []rune                // of ranges, ascending from 0
	classes []uint16              // of these ranges
}

// The first states. Only the last of them has a row.
const (
	stateFailed = iota
	stateMatched
	stateInitial
)

func (a *automaton) classOf(r rune) uint16 {
	after, _ := slices.BinarySearch(a.starts, r+1)
	return a.classes[after-1]
}

func (a *automaton) match(text []byte) bool {
	state := uint16(stateInitial)
	for i := 0; state >= stateInitial; {
		row, to := a.next[state:], state
		// While the state stays, no lookup waits for the one before.
		for to == state {
			switch {
			case i >= len(text):
				return row[a.row-1] == stateMatched
			case text[i] < utf8.RuneSelf:
				to, i = row[a.ascii[text[i]]], i+1
			default:
				r, size := utf8.DecodeRune(text[i:])
				to, i = row[a.classOf(r)], i+size
			}
		}
		state = to
	}
	return state == stateMatched
}

// maxAutomatonWork bounds the instructions that are visited to build an automaton: about 20 ms. The number of states
// can be exponential, as for ".*a.{20}".
const maxAutomatonWork = 1 << 21

// automatonBuilder finds the sets of instructions at which a program can be between two characters.
type automatonBuilder struct {
	automaton
	prog     *syntax.Prog
	examples []rune         // one of each class
	tests    syntax.EmptyOp // all that the program has
	states   map[string]uint16
	queue    []programState // those without a row yet
	seen     []int          // by instruction: the value of work when it was last followed
	work     int
}

type programState struct {
	at     []uint32 // ascending
	before rune     // stands for the last character; -1 at the start
}

// newAutomaton returns nil if the automaton would be too large.
func newAutomaton(prog *syntax.Prog) *automaton {
	b := &automatonBuilder{prog: prog, states: map[string]uint16{}, seen: make([]int, len(prog.Inst))}
	if !b.classify() {
		return nil
	}
	b.next = make([]uint16, stateInitial)
	for b.stateOf(programState{before: -1}); len(b.queue) > 0; b.queue = b.queue[1:] {
		for _, r := range b.examples {
			b.next = append(b.next, b.step(b.queue[0], r))
			if b.work > maxAutomatonWork || stateInitial+len(b.states)*b.row > math.MaxUint16 {
				return nil
			}
		}
	}
	return new(b.automaton)
}

// classify divides the characters into classes, unless that is too much work.
func (b *automatonBuilder) classify() bool {
	b.starts = []rune{0, '\n', '\n' + 1, '0', '9' + 1, 'A', 'Z' + 1, '_', '_' + 1, 'a', 'z' + 1}
	var readers []*syntax.Inst
	for i := range b.prog.Inst {
		inst := &b.prog.Inst[i]
		if inst.Op == syntax.InstEmptyWidth {
			b.tests |= syntax.EmptyOp(inst.Arg)
		}
		if len(inst.Rune) > 0 {
			readers, b.starts = append(readers, inst), appendStarts(b.starts, inst.Rune)
		}
		if len(b.starts) > math.MaxUint16 {
			return false
		}
	}
	slices.Sort(b.starts)
	b.starts = slices.Compact(b.starts)
	b.work = len(b.starts) * len(readers)
	if b.work > maxAutomatonWork {
		return false
	}
	known := map[string]uint16{}
	for _, r := range b.starts {
		key := []byte{byte(b.contextOf(r))}
		for i, inst := range readers {
			if inst.MatchRune(r) {
				key = binary.AppendUvarint(key, uint64(i))
			}
		}
		if _, ok := known[string(key)]; !ok {
			known[string(key)], b.examples = uint16(len(b.examples)), append(b.examples, r)
		}
		b.classes = append(b.classes, known[string(key)])
	}
	for r := range b.ascii {
		b.ascii[r] = b.classOf(rune(r))
	}
	b.examples = append(b.examples, -1)
	b.row = len(b.examples)
	return true
}

// appendStarts appends the characters at which an instruction begins or ceases to match. Its runes are the bounds of
// ranges, or one character, whose other cases may match too.
func appendStarts(dst, runes []rune) []rune {
	if len(runes) > 1 {
		for i, r := range runes {
			dst = append(dst, r+rune(i&1))
		}
		return dst
	}
	for r := unicode.SimpleFold(runes[0]); r != runes[0]; r = unicode.SimpleFold(r) {
		dst = append(dst, r, r+1)
	}
	return append(dst, runes[0], runes[0]+1)
}

// contextOf returns one character for all that the tests for ends of lines and words treat alike.
func (b *automatonBuilder) contextOf(r rune) rune {
	switch {
	case r == '\n' && b.tests&(syntax.EmptyBeginLine|syntax.EmptyEndLine) != 0:
		return '\n'
	case syntax.IsWordChar(r) && b.tests&(syntax.EmptyWordBoundary|syntax.EmptyNoWordBoundary) != 0:
		return 'a'
	}
	return ' '
}

// step returns the state after a character, or after the end for -1. A match may begin at every position.
func (b *automatonBuilder) step(from programState, r rune) uint16 {
	holds, to := syntax.EmptyOpContext(from.before, r), programState{before: b.contextOf(r)}
	b.work++
	mark := b.work
	for stack := append(slices.Clone(from.at), uint32(b.prog.Start)); len(stack) > 0; b.work++ {
		at := stack[len(stack)-1]
		if stack = stack[:len(stack)-1]; b.seen[at] == mark {
			continue
		}
		b.seen[at] = mark
		switch inst := &b.prog.Inst[at]; inst.Op {
		case syntax.InstMatch:
			return stateMatched
		case syntax.InstAlt, syntax.InstAltMatch:
			stack = append(stack, inst.Out, inst.Arg)
		case syntax.InstCapture, syntax.InstNop:
			stack = append(stack, inst.Out)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(inst.Arg)&^holds == 0 {
				stack = append(stack, inst.Out)
			}
		case syntax.InstRune, syntax.InstRune1, syntax.InstRuneAny, syntax.InstRuneAnyNotNL:
			if inst.MatchRune(r) {
				to.at = append(to.at, inst.Out)
			}
		case syntax.InstFail:
		}
	}
	if r < 0 || (len(to.at) == 0 && b.prog.StartCond()&syntax.EmptyBeginText != 0) {
		return stateFailed
	}
	slices.Sort(to.at)
	to.at = slices.Compact(to.at)
	return b.stateOf(to)
}

// stateOf returns the offset of the row of a state, and queues the state if it is new.
func (b *automatonBuilder) stateOf(s programState) uint16 {
	key := []byte{byte(s.before)}
	for _, at := range s.at {
		key = binary.AppendUvarint(key, uint64(at))
	}
	state, known := b.states[string(key)]
	if !known {
		state = uint16(stateInitial + len(b.states)*b.row)
		b.states[string(key)], b.queue = state, append(b.queue, s)
	}
	return state
}
