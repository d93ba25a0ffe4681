package frontend

// A plan rests on assumptions about the replicas, which only their response can confirm. If one does not hold, the
// query-frontend drops the round, and divides the request again with what it has learned. The first job reports that,
// so no partial result was sent before. Each cause has a limit of rounds, after which the result is marked instead.

// repetition is the error of a round that must be repeated.
type repetition int

const (
	// errLate says that replicas hold old spans, which the job of an old block may count too. That happens when
	// yesterday's traces are imported again. The next round gives these blocks to the replicas.
	errLate repetition = iota
	// errContinued says that a trace of an old block continues in recent spans, as a batch job of two hours does. The
	// next round evaluates such traces in one place; see [continuation].
	errContinued
	// errUnchecked says that the replicas have more new batches of traces than fit into a response, as after a restart of
	// the query-frontend. The next round lists further ones, because it knows the first.
	errUnchecked
	// errOverdue says that a block was uploaded while the round waited for a slow replica, so that no job may have read
	// it. The next round has a new list of blocks.
	errOverdue
)

// Error implements error.
func (r repetition) Error() string {
	return [...]string{
		errLate:      "replicas hold late spans",
		errContinued: "traces of old blocks continue in recent spans",
		errUnchecked: "recent traces are not looked up yet",
		errOverdue:   "the list of blocks is too old",
	}[r]
}

// after returns what the next round knows.
func (l lateness) after(why repetition) lateness {
	switch why {
	case errContinued:
		l.continued = true
	case errUnchecked:
		l.unchecked++
	case errLate, errOverdue: // the plan has noted the times, and the session counts the overdue rounds
	}
	return l
}
