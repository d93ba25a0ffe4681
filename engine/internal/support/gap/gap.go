// Package gap describes what the result of a query lacks.
//
// A [Gap] is created where data turns out to be missing, and travels with the result to the frontend. Decisions on
// the way use its [Code], never its text, which is for people and may change.
package gap

import (
	"errors"
	"fmt"
)

// Code is the kind of a gap. Codes are sent between nodes, so they keep their numbers. A node treats a code that it
// does not know like any other reason for a partial result.
type Code uint32

// The codes.
const (
	// Unknown is the code of a gap that another node has sent without one.
	Unknown Code = 0
	// Unreadable says that a block, recent data, or some of their rows could not be read.
	Unreadable Code = 1
	// Unreachable says that the replicas or the querier for some data did not respond.
	Unreachable Code = 2
	// Unconfirmed says that a replica has responded, but may lack acknowledged spans.
	Unconfirmed Code = 3
	// OtherView says that a change of a ring has not reached every node. A retry soon succeeds.
	OtherView Code = 4
	// Limit says that a limit has cut the result.
	Limit Code = 5
	// Unlisted says that the list of blocks is out of date.
	Unlisted Code = 6
	// Inconsistent says that parts of the result could not be combined.
	Inconsistent Code = 7
	// Copying says that a replica is still fetching many spans from others, as after it has joined. That ends by itself.
	Copying Code = 8
	// Rare says that compare() or a list of keys has left out some of tens of thousands of attributes, or that a list of
	// values has left out long text. These results show only a choice anyway, so that is no reason to refuse them.
	Rare Code = 9
	// The number 10 is taken: release 0.7.0 sends it.

	// Elsewhere says that another installation on the bucket has spans that it has not uploaded. That is no reason to
	// refuse a result, because a forgotten process or a lost disk would then stop the queries until an operator acts.
	Elsewhere Code = 11
	// Unjoined says that some traces were not seen as a whole, because one is too large or because too much is stored to
	// search it for their other spans. That lasts as long as the data does, so a refused query would fail on every retry.
	Unjoined Code = 12
)

// OnlyMarks reports whether a result with such a gap is returned even to a client that does not accept partial results.
func (c Code) OnlyMarks() bool { return c == Rare || c == Elsewhere || c == Unjoined }

var descriptions = map[Code]string{
	Unreadable:   "data cannot be read",
	Unreachable:  "nodes do not respond",
	Unconfirmed:  "replicas may lack spans",
	OtherView:    "nodes know different rings",
	Limit:        "limits were reached",
	Unlisted:     "lists of blocks are out of date",
	Inconsistent: "parts cannot be combined",
	Copying:      "replicas are copying spans",
	Rare:         "rare attributes are left out",
	Elsewhere:    "another installation has spans",
	Unjoined:     "traces may lack spans",
}

// String describes all gaps with the code.
func (c Code) String() string {
	if text, ok := descriptions[c]; ok {
		return text
	}
	return "data is missing"
}

// Gap is something that a result lacks.
type Gap struct {
	Code Code
	Text string // what is missing, and why
	// Cause is the same for gaps of one origin, such as "connection refused" for all blocks of a bucket that is down.
	// It may be empty.
	Cause string
}

// Error returns the text, so that a function can return a gap as its error.
func (g Gap) Error() string { return g.Text }

// New returns a gap with a formatted text.
func New(code Code, format string, args ...any) Gap {
	return Gap{Code: code, Text: fmt.Sprintf(format, args...)}
}

// FromError returns the gap that an error leaves. The subject says what is missing, unless it is empty because the
// error does. If the error is or wraps a Gap, its code is used instead of the given one.
func FromError(code Code, subject string, err error) Gap {
	g := Gap{Code: code, Text: err.Error()}
	if subject != "" {
		g.Text = subject + ": " + g.Text
	}
	if inner, ok := errors.AsType[Gap](err); ok {
		g.Code, g.Cause = inner.Code, inner.Cause
		return g
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	g.Cause = err.Error()
	return g
}

// Texts returns the texts of gaps.
func Texts(gaps []Gap) (texts []string) {
	for _, g := range gaps {
		texts = append(texts, g.Text)
	}
	return texts
}
