package querier

// Excluded lists the replicas that a request cannot rely on.
type Excluded map[ReplicaKey]Exclusion

// add adds exclusions and reports whether any was new.
func (x Excluded) add(more Excluded) (news bool) {
	for key, e := range more {
		old, known := x[key]
		again := e.declined != nil && old.declined != nil
		if again && e.declined.view == old.declined.view { // declining all tokens is the last step
			e.declined = &decline{view: e.declined.view}
		}
		endsDecline := old.declined != nil && e.declined == nil
		hasWorsened := endsDecline || (e.Failed && !old.Failed)
		if !known || again || hasWorsened {
			news = true
		}
		x[key] = e
	}
	return news
}

// Exclusion is the reason for excluding a replica.
type Exclusion struct {
	Err    error
	Failed bool // it does not answer; otherwise it answers, but may lack spans
	// declined is set if the replica lacks spans only of some tokens, and would copy them if the querier insisted.
	declined *decline
}

// lacking returns why a replica cannot confirm, if it is excluded for more than a decline.
func (x Excluded) lacking(key ReplicaKey) (_ Exclusion, incomplete bool) {
	e, ok := x[key]
	return e, ok && e.declined == nil
}
