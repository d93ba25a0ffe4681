// Package replay tests ringctl's judgement against what real clusters did. It has only tests.
//
// Each file in testdata is the history of one cluster under traffic, as a list of steps. A step has the state that
// ringctl read, and what the clients of the cluster observed. It has no answer of ringctl, so that a wrong answer
// cannot become the expected one:
//
//	now      the requests while the state was read. If all succeeded, nothing may be CRITICAL. If writes failed, or
//	         all queries, the cluster must be CRITICAL.
//	healthy  nothing was wrong. The cluster must be OK, and the doctor may only advise on settings.
//	stop     the instances that were stopped next, and by: kill, pause or restart.
//	after    the requests until they were back. Failed writes need a no, and so does an outage in the next step.
//	         Other failed queries and missing data need a no, or a yes with a cost.
//	routine  operators depend on this stop, so it needs a yes.
//
// To record a step, run a cluster that keeps its rings in gossip, and append its state to a file:
//
//	go test ./client/internal/replay -run Record -record testdata/NAME.yaml -seeds HOST:7946 -step 'one ingester'
//
// Then stop the instances, also after a no, count the requests, and add the keys above to the step. Wait longer than
// the heartbeat timeout before you start the instances again, because some requests fail only then. Data is missing if
// a query succeeds without something that was acknowledged before it began.
package replay
