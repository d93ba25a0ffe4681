package origin

import "slices"

// explanation reports whether one finding explains another, and whether this rule applies to the pair at all.
type explanation func(f, other *Finding, services Map) (explains, applies bool)

// explanations has the rules in their order. The first one that applies decides.
var explanations = []explanation{byDependency, byRepetition, bySilence, byConsequence}

// byDependency judges findings about something that services call.
func byDependency(f, other *Finding, _ Map) (explains, applies bool) {
	same := f.Service == other.Service
	switch {
	case other.Outside:
		isWeakerRepetition := f.Kind == other.Kind && f.Score >= other.Score
		isItsBacklog := f.Kind != Queue && other.Kind == Queue
		return same && (isWeakerRepetition || isItsBacklog), true
	case f.Outside && f.Target == other.Target: // a client of a shared dependency
		return f.Kind != Queue || other.Kind == Queue || other.Kind == Silent, true
	case f.Kind == Dependency && other.Kind == Pool && same: // slow calls hold their connections for longer
		return muchLonger*f.Score >= other.Score, true
	case f.Kind == Dependency && other.Kind == Queue && f.Target == other.Target: // a slow broker delivers late too
		return f.Target != "", true
	}
	return false, false
}

// byRepetition chooses between two findings that say the same about one service.
func byRepetition(f, other *Finding, _ Map) (explains, applies bool) {
	if f.Service != other.Service {
		return false, false
	}
	if f.isDelayOfInstance() && other.isDelayOfInstance() {
		// All that a starved instance does is slow, but what it calls is not at fault.
		if (f.Target == "") != (other.Target == "") {
			return f.Target == "", true
		}
		return f.Score >= other.Score, true
	}
	switch {
	case f.Kind != other.Kind:
		return false, false
	case f.owner.isPooled() != other.owner.isPooled():
		return other.owner.isPooled(), true // any operation says less than a named one
	case f.Kind == MoreCalls && f.Operation == other.Operation:
		return f.Target != "" && (other.Target == "" || f.callTime >= other.callTime), true
	}
	return f.Score >= other.Score, true
}

func (f *Finding) isDelayOfInstance() bool { return f.Part.isInstance() && f.Kind.isDelay() }

// bySilence judges findings about spans that have stopped.
func bySilence(f, other *Finding, services Map) (explains, applies bool) {
	switch {
	case f.Service == other.Service && other.Kind == Silent && other.Target != "": // a consumer that is far behind
		return f.Kind == Queue || f.Kind.isDelay(), true
	case f.Kind == Silent && other.Kind == FewerCalls && other.Target == f.Service:
		return f.Counted == "", true // the calls are still made
	case other.Kind == Silent && other.Counted != "": // nothing calls it any more
		endsCalls := f.Kind == Silent || f.Kind == FewerCalls || f.Kind == Errors
		callsOther := func(service string) bool { return services.below(service)[other.Service] }
		return endsCalls && slices.ContainsFunc(append([]string{f.Service}, f.Victims...), callsOther), true
	}
	return false, false
}

// byConsequence judges findings of which one is a usual result of the other.
func byConsequence(f, other *Finding, _ Map) (explains, applies bool) {
	same := f.Service == other.Service
	isAffected := same || slices.Contains(f.Victims, other.Service)
	switch {
	case same && other.Kind == Errors && other.owner.caller != "": // refused connections and timeouts
		return slices.Contains([]Kind{Silent, Errors, Work, Dependency, Pool}, f.Kind), true
	case same && other.Kind == Work && f.Kind == MoreCalls: // each call also costs the caller
		return f.Operation == other.Operation || other.owner.isPooled(), true
	case isAffected && other.Kind == Queue: // a slow consumer falls behind
		return f.Kind.isDelay() || f.Kind == MoreCalls, true
	case f.Kind == Errors && (other.Kind == MoreCalls || other.Kind == FewerCalls): // retries and fallbacks
		return isAffected, true
	}
	return false, false
}
