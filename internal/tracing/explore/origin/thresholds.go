package origin

import "time"

// This file has the thresholds that decide whether something has got worse, and what is to blame. The sizes of the
// samples are in sample.go.

// Evidence is the negative natural logarithm of the probability that chance gives a result.
const (
	// These are probabilities of about 1e-3, 1e-5, 1e-9 and 1e-17. Hundreds of owners are tested, and real systems
	// drift, so the smaller an effect is, the more evidence it needs.
	someEvidence, clearEvidence, strongEvidence, overwhelmingEvidence = 6.0, 12.0, 20.0, 40.0
	// novelEvidence is enough for what has never happened before, such as a new exception: few owners have any.
	novelEvidence = 8.0
	// partEvidence is enough to name a pod or a version, because only the changes that were found are tested.
	partEvidence = 4.0
	// A free choice finds more by chance. So a start that the user has not named and an end cost evidence.
	startCost, endCost = 2.0, 6.0
)

// Counts below which the data says nothing.
const (
	// leastBefore observations show the usual values, and leastAffected observations are more than outliers.
	leastBefore, leastAffected = 5, 3
	// leastTraces is the size of a sample below which the absence of a finding means little.
	leastTraces = 20
	// leastRequests are needed on each side of a change in a list of services, which estimates a percentile.
	leastRequests = 100
)

// Shares and quantiles.
const (
	// These shares of the traces count as hardly any, most, and nearly all. Spans get lost, so nothing is exact.
	hardlyAny, most, nearlyAll = 0.1, 0.75, 0.9
	// moreOften is the factor by which a share of affected traces has to grow. A large share cannot grow that much,
	// so growing by largeGrowth is enough too.
	moreOften, largeGrowth = 3, 0.5
	// A client of a shared dependency suffers too if its share is at most clientFactor times smaller than the worst.
	clientFactor = 4
	// leastExcess is the part by which exact counts have to grow to confirm a sample. They include unaffected spans.
	leastExcess = 0.5
	// leastFailing is the share of failed requests below which there is no incident.
	leastFailing = 0.002
)

// Lengths of time.
const (
	// leastLength tells an incident from a pause, such as one of the GC, which also delays many traces in a row.
	// What is over or has happened before has to be longer, unless the user has named its time.
	leastLength, leastPastLength = 5 * time.Second, 30 * time.Second
	// A short range cannot hold these lengths, so a quarter of it is enough for a change, and a tenth before it.
	changePart, baselinePart = 4, 10
	// leastSilence is longer than spans usually take to arrive. Jobs and batches pause all the time, so a silence
	// must also be longerPause times as long as any earlier pause.
	leastSilence, longerPause = 45 * time.Second, 4
	// denseLength is a time of which a sample covers nearly every second, even in a short range.
	denseLength = 2 * time.Minute
	// leastTailLength is the time for which a few very slow requests have to keep coming.
	leastTailLength = time.Minute
)

// Delays, in seconds or as factors.
const (
	// Differences below resolution mean nothing, those below leastDelay are not reported, and a largeDelay is one
	// that a person notices.
	resolution, leastDelay, largeDelay = 0.001, 0.01, 0.1
	// These are the grades of a slowdown in [change.effectOfDelay].
	somewhatSlower, clearlySlower, muchSlower, farSlower = 1.5, 2, 5, 10
	// leastFelt is the part of a request's usual duration that a moderate slowdown has to add.
	leastFelt = 0.25
	// worseFactor is the growth that a list of services reports. Tempo's percentiles are only exact to a factor of 2.
	worseFactor = 2.5
)

// The bounds that are tried between usual and affected values start a quarter above the lowest values, and their
// distance grows by a half each time. Counts of calls are means, so a bound lies between two whole numbers.
const lowQuantile, firstBound, boundGrowth, firstCallBound, neverCalled = 0.02, 0.25, 1.5, 0.7, 0.99

// Additional calls have to double. They matter if there are manyCalls more than nearly all earlier spans had, or
// someCalls more after a steady time.
const callFactor, someCalls, manyCalls = 2, 2, 4

// The t-test of the logarithms of durations over steps. It only proposes a change, so it is generous. There are many
// more windows in the past than at the end, so chance gives them higher scores.
const leastGrowth, leastDeviation, leastScore, leastPastScore = 0.2, 0.1, 3.0, 5.0

// A pattern is usual if it reaches comparableLevel of the change in each of the periods of the range, for at least
// comparableTime of the time that it takes in any other period. A job with a fixed interval runs once in one period
// and twice in another. A step of a sample has at least the weight of leastPerStep traces, so one outlier is no peak.
// Of many past bursts one is always the highest, so a change that is over has to stand out further.
const periods, comparableLevel, comparablePastLevel, comparableTime, leastPerStep = 3, 0.6, 0.35, 0.2, 8

// Spans queue if they take queueFactor times as long as the fastest, and at most this share of them overtakes.
const queueFactor, mostOvertaking = 2.5, 0.05

// Ranking.
const (
	// failureEffect ranks errors and silence like a delay by a factor of 20.
	failureEffect = 3.0
	// callerShare is below 1, so that a single slow way goes to the callee.
	callerShare = 0.7
	// An incident with a score that is minorScore times lower than another one does not lead because it is later.
	// A victim's finding with a score that is weakerScore times lower is an echo of the origin.
	minorScore, weakerScore = 5, 2
	// A service that waits muchLonger times as long for another one as for itself does not lead.
	muchLonger = 4
	// leastOwned is the part of the slowest requests' extra time that an owner needs to be named for it.
	leastOwned = 1.0 / 3
	// These bound the result.
	mostFindings, mostPerIncident, mostNotes = 8, 4, 3
)
