// Package replica holds recent spans together with other replicas, for ingesters and live-stores.
//
// [Replica.Push] stores spans, and [Replica.Query] evaluates requests over them. The [Reconciler] of a replica compares
// digests every second and copies what is missing here, whatever the reason: a push that failed, a restart, a full
// disk, or a distributor with an old view of the ring. A query that must count every span once asks one replica, which
// first confirms that it has them all. docs/decisions/0007-reconciliation.md has the reasons and the alternatives.
//
// # Digests
//
// With each export, the distributor tells all replicas when it received the export. Replicas group spans by this
// arrival time, in periods of a quarter of a second. Each span has a 64-bit key, and a digest is a sum of such keys.
// For each period, a replica keeps one digest per other replica. For example, the digest that A keeps for B covers the
// spans that both A and B own. Replicas compare their digests every second, or every three seconds while no spans
// arrive.
//
// # Surveys
//
// With many tokens, nearly every pair of ingesters shares spans. If all pairs compared their digests, the cost would
// grow with the square of the ring's size. So with five or more replicas, one replica, the coordinator, runs a survey
// (sums.go, survey.go, coordinator.go, consult.go):
//
//  1. Each replica hashes its digests. Both replicas of a pair get the same hash if their digests are equal.
//  2. Each replica sends the XOR of all its hashes to the coordinator. This value is the replica's balance.
//  3. If no pair differs, every hash occurs twice, so the XOR of all balances is zero. The survey then ends.
//  4. Otherwise the coordinator requests the hashes of each pair. It finds the pairs whose hashes differ, and informs
//     the replicas of these pairs.
//  5. Only those pairs compare their digests directly, in an exchange (exchange.go).
//
// A replica also compares directly with a process that has just started, or whose clock differs by more than ten
// seconds.
//
// # The coordinator
//
// Every replica puts the replica IDs into the same order. The coordinator is the first reachable replica in this order.
// The coordinator stores nothing, so any replica can take over at once. If there are two coordinators, the only cost is
// more messages. While every replica responds quickly, the queries of each tenant use an order of their own, so that no
// replica coordinates all tenants. Otherwise they all go to the first coordinator, which knows the slow replicas from
// its regular surveys.
//
// # Overload
//
// After the restart of a zone, more than half of all pairs must compare directly. These calls can overload the
// machines, and each call that times out must be repeated. Three rules let such an overload end:
//
//   - A replica with many comparisons to do runs only two at a time, and pauses after each slow call.
//   - A query also begins with two comparisons, and runs more at a time only after quick responses.
//   - If the coordinator is slow, a replica uses the second replica in the order as its coordinator. If the second
//     replica is slow too, the replica returns to the first. In an overload, every coordinator seems slow, and trying
//     more coordinators would only multiply the surveys.
//
// # Changes of owners
//
// After the owners have changed, each replica reads its trace IDs once. It reports which replicas have become owners of
// any of these traces. So a new owner calls only the replicas that have spans for it. A survey does not wait for this
// scan. It treats the replica as one that has not responded, until the scan has ended.
//
// # Copying spans
//
// If the digests of a period differ, the replica requests the keys of all spans that arrived in that period or later.
// It then copies the spans that it lacks. A replica compares its spans with every instance of the ring, even with
// instances that should have none of its spans. So spans that were sent to the wrong instance also reach their owners.
//
// The response also says between which timestamps the listed spans start. A copy has the timestamps of its original, so
// the replica looks for the keys only in its blocks of that time.
//
// # Debts
//
// Digests show only the spans that have arrived since the owners last changed. When a replica gains tokens, their
// earlier spans become its debt to each other replica. A backfill pays the debt: it compares the keys of all spans in
// these tokens, and copies the missing spans. The regular comparisons go on meanwhile. A backfill remembers each tenant
// that it has finished, also across timeouts and changes of the ring. These events create a debt:
//
//   - A replica starts, or becomes the owner of new tokens.
//   - The size of a tenant's shuffle shard has changed. As long as two ingesters disagree about the size, they compare
//     the keys of new spans instead of digests.
//   - Another replica has restarted, and its clock is now earlier than before.
//
// # Checkpoints
//
// While a replica has no debt, it notes a checkpoint for each other replica: "I have all spans of these tokens that the
// other replica had at this time." That statement stays true whatever the ring does later. So a backfill of the same
// tokens compares only the spans since the checkpoint. The replica writes its checkpoints to the file progress every
// ten seconds and at shutdown. After a restart, it therefore fetches what it has missed, however much recent data there
// is. It ignores the file if its disk has lost spans.
//
// # Pacing
//
// A replica runs one large copy at a time, and rests after each batch for as long as the batch has taken. So writes and
// queries keep their share of the machines. The replica does not rest while a query waits for the copy.
//
// # A short absence moves no data
//
// An ingester that restarts leaves the ring or becomes LEAVING, and its neighbours own its tokens for a few seconds.
// Copying its share would take much longer than the restart. So the neighbours store the new spans of these tokens, but
// let their debt wait. They begin to copy in any of these cases:
//
//   - The last heartbeat of the absent ingester is older than heartbeat_timeout, which is one minute by default.
//   - An ingester of another zone is absent, unhealthy, or has been asked to stop. Some spans could then lose a second
//     copy. Without zones, this applies to any other ingester.
//   - A query needs these tokens, and no other owner can answer.
//
// A call that times out is no such reason, because an overload must not start more work.
//
// A confirmation pays the debts for the tokens that it needs, so waiting cannot make a result wrong. It can only make a
// result partial, if a second ingester fails during the wait.
//
// # Readiness
//
// An ingester that starts is not ready until it has paid its debts, so a rollout stops the next ingester only then. The
// ingester does not wait for replicas that do not respond. It also becomes ready if it has found nothing to copy for
// ten seconds, or after five minutes, so that a cluster can always start.
//
// # Confirming before a query
//
// Some queries must count each span once, or must see whole traces. Such a query goes to one replica for each token
// range or partition. Before this replica evaluates the query, it makes a confirmation:
//
//  1. The replica compares its digests again, this time including the latest spans. All replicas of one query share one
//     survey.
//  2. The replica waits a moment for spans that are still on their way, and copies the other missing spans. It now has
//     all spans of the replicas that have responded.
//  3. The replica checks the quorum rule of decision 0032: the members that have not responded must not be able to have
//     all copies of a span. For example, any two of A, B and C form a quorum, so responses from A and B are enough. The
//     replica names the disks that it has heard, and the querier applies the same rule to all disks that are on record.
//     So the replica has every span that was acknowledged before the query.
//
// While replicas disagree about the owners of tokens, the confirmation waits for gossip.
//
// # Declining
//
// A replica that would have to copy many spans first declines the tokens of its debt, and still counts its other
// tokens. The querier gives the declined tokens to their other owners, and remembers that for five seconds. A replica
// that is still copying after a quarter of a second, as after a hang, declines all tokens. Only if no other owner can
// answer does the querier insist. After a decline, it cancels the other calls, because their tokens will change.
//
// If the confirmation fails, the querier plans the query again without that replica. If no replica of a range confirms,
// the response is marked as incomplete (PARTIAL), and names the range and the reason. If the replicas are still copying
// spans, the querier first waits for them, for at most 30 s.
//
// # Slow replicas
//
// A replica is slow if its last two responses took much longer than the responses of other replicas. A confirmation
// treats a slow replica as unreachable, and waits for it only if the quorum rule requires that.
//
// # Replicas that hang
//
// A query does not wait until a replica is known to be down. After a tenth of a second, a confirmation does without the
// replicas that have not responded, if the quorum rule allows that. It leaves a coordinator that does not answer a
// small call while another replica does. Queriers and query-frontends probe the processes that they wait for, and turn
// to another process if a probe takes 150 ms and four times as long as the probes of all others. They return to the
// first process if the result would otherwise be partial.
//
// On busy machines, a process can be late with a probe although it works, and stand-ins with empty caches would add to
// the load. So the silence must also last for a third of the call, and a count waits longer if the other replicas have
// taken more than 400 ms too. If the replica answers the probe meanwhile, it keeps its part of the count.
//
// # Covered blocks
//
// Suppose that a confirmation shows that replica A lacks none of replica B's spans. A then asks B which of B's blocks
// were compared completely. These blocks are covered: A already stores every span in them for which A is responsible.
// So A need not read covered blocks. A notes for which tokens a block is covered, and that stays true after a change of
// the owners or a restart. A reads the block again only for a query about other tokens.
//
// # One placement
//
// The placement is everything that decides where a span belongs: the ring, the replication factor, zone awareness,
// shard sizes and write paths. Ingesters publish the factor and zone awareness in the ring. So all processes learn of a
// change to these two settings together with the ring.
//
// Each push, query plan, comparison and confirmation reads the placement once (snapshot.go), and tells the other
// process which settings it uses. If the owners change during a confirmation, the confirmation starts again. If the
// querier's settings do not match the replica's settings, the query waits for up to five seconds. If the settings still
// differ, the response names the setting and both processes.
//
// A replica knows nothing about earlier placements. It copies from every other replica, and the records of the disks
// say how few copies their spans may have.
//
// # Tests
//
// TestSimulatedClusters runs clusters with random faults in virtual time. It checks each confirmation against all
// acknowledged spans. TestSimulatedReconfigurations also changes each setting of the placement. The code that makes the
// decisions (core.go) has no locks and makes no calls. So other tests can insert a change between any two steps of a
// confirmation. TestMessagesGrowLinearly counts the calls in rings of two sizes. Scans and copies take time in these
// tests, so that work can pile up. TestTheWorkOfARestartDoesNotGrowWithTheRecentData counts the spans that are compared
// and copied after a restart. The transcripts in testdata/transitions show what a replica knows of another one at each
// step.
package replica
