package doctor

import (
	"slices"

	"github.com/ringctl/ringctl/client/model"
)

// table returns all rules in the order in which they are applied. Their texts are the pages in docs/doctor.
func table() []Rule {
	return slices.Concat(availabilityRules(), causeRules(), loadRules(), shardRules(),
		lifecycleRules(), layoutRules(), gossipRules(), partitionRules(),
		kafkaRules(), changeRules(), diskRules(), riskRules())
}

// availabilityRules returns the rules that check quorums and the health of instances.
func availabilityRules() []Rule {
	return []Rule{
		// This rule comes first, because it suppresses findings of later rules.
		{ID: "zone-restart", Severity: model.Warning, Title: "One zone is restarting or has just failed", view: zoneRestart,
			Why: "All unhealthy, leaving or joining instances are in one zone, and every quorum is intact. This is normal " +
				"during a rolling restart, and for the first minutes after losing a zone. An instance that stays down for " +
				"longer than five minutes after its heartbeat timeout, or joins for longer than 15 minutes, is reported " +
				"by itself, or with its zone as zone-down.",
			Cure: "Start the instances that have crashed. Wait until the zone is healthy before " +
				"stopping anything else: ringctl wait --for=healthy."},
		{ID: "write-quorum-lost", Severity: model.Critical, Title: "Writes of some keys fail",
			ring: reported(model.ReasonWriteQuorum, lostQuorum),
			Why:  "Fewer than a majority of the replicas of these keys are ACTIVE and healthy.",
			Cure: "Restart the unhealthy instances. Forget those that are permanently lost: other instances then take over their keys."},
		{ID: "read-quorum-lost", Severity: model.Critical, Title: "Queries fail",
			ring: reported(model.ReasonReadQuorum, lostQuorum),
			Why:  "A query reads the whole ring and tolerates the failure of half the replication factor, in instances or, with zone awareness, in zones. More have failed.",
			Cure: "Restart the unhealthy instances, or forget those that are permanently lost."},
		{ID: "writes-failing", Severity: model.Critical, Title: "Distributors report that writes fail",
			ring: reported(model.ReasonWritesFail, nil),
			Why: "At least one in twenty of the latest writes of a distributor has failed, for another reason than a limit or " +
				"bad input. This counts whatever the rings say: instances can be ACTIVE and ready, and still store nothing.",
			Cure: "Look at the other findings first. If there are none, read the log of the distributor: the usual causes are " +
				"full disks, wrong certificates, and an unreachable Kafka or bucket."},
		{ID: "calls-failing", Severity: model.Warning, Title: "Calls to an unknown instance fail",
			ring: reported(model.ReasonCallsFail, nil),
			Why: "All instances look healthy, but calls of a distributor fail, and its metrics do not say to which instance. " +
				"One replica is probably lost already, so ringctl lets no instance stop.",
			Cure: "Find the instance in the log of the distributor, and repair it. A full disk is the usual cause."},
		{ID: "ring-unread", Severity: model.Unknown, Title: "The partitions of a ring cannot be read",
			ring: reported(model.ReasonRingUnread, nil),
			Why: "The instances own partitions, but the partition ring is in another store than the one that ringctl reads. " +
				"Without it, any instance may be the last owner of a partition, so ringctl lets none stop.",
			Cure: "Connect with --seeds or --http. ringctl then reads gossip, and " +
				"the rings in etcd or Consul from their pages."},
		{ID: "stops-miss-data", Severity: model.Warning, Title: "A setting lets queries miss data during a restart",
			ring: limited(model.LimitSetting),
			Why: "A write needs only two of three replicas, and a query does not wait for the slowest ingester. While an " +
				"ingester is out of the ring, the query can skip the only other copy, and still returns status 200.",
			Cure: "Change the setting that the finding names. Until then can-stop warns, and refuses with --strict."},
		{ID: "stops-lose-data", Severity: model.Warning, Title: "A restart would destroy recent data", ring: stopsLoseData,
			Why: "The instances keep data that is not in the bucket yet in an ephemeral directory, such as an " +
				"emptyDir, and they do not upload it at shutdown. Each returns empty and is ready at once, so a node drain " +
				"or an upgrade destroys all copies, one after the other. can-stop and the guard refuse such a stop.",
			Cure: "Turn on the setting that the finding names, or give the instances persistent volumes. The restart that " +
				"applies this change needs an upload too: ringctl rollout, and the guard with flushes: enforce, make each " +
				"instance upload its data before it stops."},
		{ID: "elected-failed", Severity: model.Critical, Title: "The elected instances of a ring have failed",
			ring: reported(model.ReasonElected, electedFailed),
			Why:  "The instances that own key 0 do all the work of this ring. They keep that role after a crash: for example, queries of Loki hang when both elected schedulers are dead.",
			Cure: "Forget the dead instances, so that others take over at once, or restart them."},
		{ID: "unhealthy-member", Severity: model.Warning, Title: "An instance cannot serve requests", ring: unhealthy,
			Why: "Its heartbeat has expired, gossip reports its node as dead, the node refuses connections, " +
				"its process is not ready, or it fails to store writes. " +
				"It still owns its keys and counts as failed in every quorum.",
			Cure: "Restart it, or forget it if it is permanently lost. Most ingester rings never forget instances by themselves."},
		{ID: "unknown-health", Severity: model.Warning, Title: "The health of an instance is unknown", ring: unknownHealth,
			Why:  "Its heartbeat is still fresh, but gossip suspects or no longer lists its node, or the node does not respond. It may have just failed. ringctl counts it as failed in every safety decision.",
			Cure: "Check again after half a minute. If it persists, check the process and the address it advertises."},
		{ID: "all-unhealthy", Severity: model.Critical, Title: "All instances of a ring are unhealthy",
			ring: reported(model.ReasonNoInstance, allUnhealthy),
			Why:  "Either all of them are down, or this machine's clock is ahead, or the node that was read is cut off from the cluster.",
			Cure: "Check the clock and read another node first. Do not forget instances in this state."},
		{ID: "empty-ring", Severity: model.Critical, Title: "A ring has no instances",
			ring: reported(model.ReasonNoInstance, emptyRing),
			Why:  "The key exists, but no instance does the work of the ring.",
			Cure: "Start an instance. A ring that is no longer needed keeps its empty key until all processes have restarted."},
	}
}

// lifecycleRules returns the rules that check heartbeats and the states of instances.
func lifecycleRules() []Rule {
	return []Rule{
		{ID: "future-heartbeat", Severity: model.Critical, Title: "A heartbeat is dated in the future", ring: futureHeartbeat,
			Why:  "The clock of an instance was wrong. Every node considers the entry healthy until that date and ignores all updates, including its removal on a server's ring page.",
			Cure: "Give the instance a new id, then force the removal of the old entry: ringctl forget --force. The old id cannot register again before that date. Alternatively, stop all nodes at the same time."},
		{ID: "zero-heartbeat", Severity: model.Warning, Title: "An instance has no heartbeat", ring: zeroHeartbeat,
			Why:  "The entry was created by hand or by a faulty program. It is never healthy.",
			Cure: "Forget it."},
		{ID: "clock-skew", Severity: model.Warning, Title: "This machine's clock is behind the cluster", view: clockSkew,
			Why:  "Several heartbeats are ahead of this machine's clock. Ages and health are wrong by the difference, and changes made here may be overridden.",
			Cure: "Correct the clock (NTP). ringctl refuses changes until then."},
		{ID: "stuck-leaving", Severity: model.Warning, Title: "An instance failed while LEAVING", ring: stuckLeaving,
			Why: "It did not complete its shutdown, or has not returned from a restart within " +
				"its heartbeat timeout. It keeps its keys and accepts no writes.",
			Cure: "Make sure that its data has been flushed, then forget it."},
		{ID: "stuck-joining", Severity: model.Warning, Title: "An instance has been JOINING or PENDING for a long time", ring: stuckJoining,
			Why:  "It registered more than 15 minutes ago and sends heartbeats, but accepts no writes. Often its readiness check waits for an unhealthy instance.",
			Cure: "Check for unhealthy instances in the same ring, then read the log of the instance."},
	}
}

// layoutRules returns the rules that check tokens, addresses and zones.
func layoutRules() []Rule {
	return []Rule{
		{ID: "no-tokens", Severity: model.Warning, Title: "An ACTIVE instance has no tokens", ring: noTokens,
			Why:  "Other instances of the ring have tokens. Without tokens it receives no keys.",
			Cure: "Delete its tokens file and restart it."},
		{ID: "token-count", Severity: model.Warning, Title: "An instance has an unusual number of tokens", ring: tokenCount,
			Why:  "It receives more or fewer keys than the others. The setting was changed for some instances only, or it lost tokens in a conflict.",
			Cure: "Configure the same number of tokens everywhere. ringctl simulate --tokens shows how many keys move."},
		{ID: "duplicate-tokens", Severity: model.Warning, Title: "Two instances have the same tokens", ring: duplicateTokens,
			Why:  "Nodes may disagree about the owner of the keys. It happens when instances join at the same moment, or when a tokens file is copied.",
			Cure: "Delete the tokens file of one of them and restart it."},
		{ID: "duplicate-address", Severity: model.Warning, Title: "Two instances have the same address", ring: duplicateAddress,
			Why:  "An address was reused, or an instance returned with a new id. Requests for the old instance reach the new one.",
			Cure: "If one of them is gone, forget it. If all run, give each its own address: requests reach only one of them."},
		{ID: "duplicate-id", Severity: model.Warning, Title: "Two processes have the same ID", ring: duplicateID,
			Why: "They overwrite each other's entry, so requests reach now one and now the other, and queries miss the data " +
				"of the one that is not in the ring. It happens when the ID is a host name that both have.",
			Cure: "Give each process its own instance ID."},
		{ID: "mixed-zones", Severity: model.Warning, Title: "Some instances have no zone", ring: mixedZones,
			Why:  "Instances without a zone form a zone of their own, which defeats zone awareness.",
			Cure: "Configure the availability zone of every instance, one by one."},
		{ID: "zone-imbalance", Severity: model.Warning, Title: "Zones have different numbers of instances", ring: zoneImbalance,
			Why:  "Each zone stores one copy of everything, so instances of a smaller zone have more load.",
			Cure: "Scale the zones to the same size."},
		{ID: "too-few-zones", Severity: model.Warning, Title: "There are fewer zones than replicas", ring: tooFewZones,
			Why:  "With zone awareness, every replica needs a zone of its own.",
			Cure: "Add a zone, or reduce the replication factor."},
		{ID: "too-few-members", Severity: model.Warning, Title: "There are fewer instances than replicas", ring: tooFewMembers,
			Why:  "Keys have fewer copies than configured, so the next failure may break the quorum.",
			Cure: "Add instances, or reduce the replication factor. If ringctl assumes the wrong factor, set it with --rf or in the context."},
		{ID: "single-copies", Severity: model.Warning, Title: "Queries can miss recent traces that have one copy",
			ring: limited(model.LimitSingleCopies),
			Why: "With replication factor 2, Tempo acknowledges a write after the first ingester and may abandon the second. " +
				"A query does not wait for the slowest ingester, so it can miss such a trace even while all are healthy.",
			Cure: "Set the replication factor to 3."},
		{ID: "uneven-ownership", Severity: model.Warning, Title: "One instance owns many more keys than the others", ring: unevenOwnership,
			Why:  "The busiest instance owns more than one and a half times the mean of its zone, usually because instances have few tokens.",
			Cure: "On tempod, run ringctl rebalance. Otherwise add tokens or instances: ringctl simulate --tokens 512 and --add N show the effect."},
	}
}

// gossipRules returns the rules that check the gossip cluster and its state.
func gossipRules() []Rule {
	return []Rule{
		{ID: "old-tombstone", Severity: model.Warning, Title: "An old tombstone still spreads", ring: oldTombstone,
			Why:  "Nodes delete tombstones after left_ingesters_timeout, by default five minutes. An older one comes from a node that was cut off, which may also restore removed entries.",
			Cure: "Find the node with ringctl views and restart it."},
		{ID: "ring-deleted", Severity: model.Critical, Title: "The key of a ring is marked as deleted", ring: ringDeleted,
			Why:  "Nodes delete the key after half a minute, and the ring is empty until running instances register again.",
			Cure: "Wait until all instances are back: ringctl wait --for=healthy. Restart those that do not return."},
		{ID: "foreign-keys", Severity: model.Critical, Title: "Two clusters have merged", view: foreignKeys,
			Why:  "The state contains rings of different products. Usually an address was reused and the clusters have no label. They route requests to each other.",
			Cure: "Give each cluster its own label. Until then, stop the nodes that connect them."},
		{ID: "spans-lost", Severity: model.Critical, Title: "A node has lost spans that it had accepted", views: spansLost,
			Why: "Its WAL or a block was damaged on the disk, and no other replica has the spans. Queries about that " +
				"time fail or are marked as partial, so that no count is too low without a notice.",
			Cure: "Check the disk. Then accept the loss, so that these queries succeed without the lost spans: ringctl " +
				"traces accept-loss INSTANCE --reason TEXT --token-file FILE. FILE has the token of ring_admin.token_file. " +
				"If tempod has no such token, run on the node: curl -X DELETE 127.0.0.1:3201/lost-spans"},
		{ID: "unauthenticated", Severity: model.Warning, Title: "Nodes accept every host as a node", view: unauthenticated,
			Why:  "A host that reaches the gRPC or gossip port of tempod can read and write the spans of all tenants, and change rings.",
			Cure: "Configure tls.cluster_secret_file or certificates on all nodes, or let only nodes reach these ports."},
		{ID: "unlabelled", Severity: model.Warning, Title: "The cluster has no label", view: unlabelled,
			Why:  "Without a label, the cluster merges with any other cluster that reuses one of its addresses.",
			Cure: "Set cluster_label in three steps: accept any label, set it everywhere, then enable the verification again."},
		{ID: "undecodable", Severity: model.Critical, Title: "A value cannot be decoded", view: undecodable,
			Why:  "The value is damaged, hostile, or in a newer format.",
			Cure: "Update ringctl. If the version is right, find the node that sent the value."},
		{ID: "state-bloat", Severity: model.Warning, Title: "The gossip state is large", view: stateBloat,
			Why:  "Nodes exchange the whole state regularly, and refuse more than 20 MiB. Common reasons are dead instances and large numbers of tokens.",
			Cure: "Forget dead instances, and reduce the tokens of rings that do not need them."},
		{ID: "gossip-not-alive", Severity: model.Warning, Title: "A gossip node is suspect or dead", view: gossipNotAlive,
			Why:  "Other nodes cannot reach it at its advertised address: it failed, or the address is wrong.",
			Cure: "Restart it, or correct its advertised address and port."},
		{ID: "islands", Severity: model.Critical, Title: "The cluster is split", views: islands,
			Why:  "Groups of nodes do not know each other, and each has its own state.",
			Cure: "Restart a node of the smaller group with nodes of the other group as join addresses, and enable periodic rejoining."},
		{ID: "views-differ", Severity: model.Warning, Title: "Nodes see different rings", views: viewsDiffer,
			Why:  "A recent change is still spreading, which takes at most the push/pull interval (30 s), or it does not spread.",
			Cure: "Check again after half a minute. ringctl views with two nodes lists the differences."},
		{ID: "unreached-member", Severity: model.Warning, Title: "A running gossip node cannot be read", views: unreachable,
			Why:  "Other nodes consider it alive, but it does not respond here: because of a firewall, a wrong advertised address, or a hanging process.",
			Cure: "Check the process and the address it advertises."},
	}
}

// partitionRules returns the rules that check partitions and their owners.
func partitionRules() []Rule {
	return []Rule{
		{ID: "no-active-partition", Severity: model.Critical, Title: "No partition is ACTIVE", partitions: noActivePartition,
			Why:  "All writes fail. It is a warning while a new partition has been PENDING for less than ten minutes, because that becomes ACTIVE once it has owners.",
			Cure: "Activate a partition with a healthy owner."},
		{ID: "partition-unowned", Severity: model.Critical, Title: "An ACTIVE partition has no healthy owner",
			partitions: failingPartitions(activeUnowned),
			Why:        "New data cannot be queried until it is in a block.",
			Cure:       "Start an owner, or deactivate the partition."},
		{ID: "partition-quorum-lost", Severity: model.Critical, Title: "A partition has too few healthy owners",
			partitions: failingPartitions(withoutQuorum),
			Why: "On tempod's write path partitions, a majority of the owners must store each write, so two zones tolerate " +
				"no failure. Queries need half of tempod's owners, and on other products all owners of one zone.",
			Cure: "Start the missing owners, or deactivate the partition. Three zones tolerate the loss of one."},
		{ID: "partition-inactive-ownerless", Severity: model.Critical, Title: "An INACTIVE partition has no healthy owner",
			partitions: failingPartitions(inactiveUnowned),
			Why: "Queries that need it fail: those of Tempo until it is removed, " +
				"those of other products until it has been INACTIVE " +
				"for as long as they read recent data. After that it is a warning.",
			Cure: "Start an owner. If none will return, forget their instances, " +
				"remove their owner entries, and then remove the " +
				"partition. The fix of the finding is the next of these steps."},
		{ID: "partition-single-owner", Severity: model.Warning, Title: "A partition has fewer owners than the others", partitions: singleOwner,
			Why:  "Its recent data becomes unreadable with the next failure.",
			Cure: "Start the missing owner, or check which partition it owns."},
		{ID: "partition-owner-orphan", Severity: model.Warning, Title: "An owner has no partition or no instance", partitions: orphanOwner,
			Why:  "Owner entries are never removed automatically, and keep a partition from being deleted.",
			Cure: "Remove the owner if its instance is permanently stopped."},
		{ID: "partition-pending", Severity: model.Warning, Title: "A partition has been PENDING for a long time", partitions: pendingPartition,
			Why:  "A partition becomes ACTIVE within seconds once it has owners. After ten minutes it has none, or it is locked.",
			Cure: "Start its owner, or activate it."},
		{ID: "partition-gap", Severity: model.Warning, Title: "A partition number is missing", partitions: partitionGap,
			Why:  "Partitions are numbered like their owners, from 0. The partition was removed too early or never created.",
			Cure: "Check whether the instance with that number should be running."},
		{ID: "partition-locked", Severity: model.Warning, Title: "A partition has been locked for more than a day", partitions: lockedLong,
			Why:  "A locked partition cannot change its state, which blocks scaling and recovery.",
			Cure: "Unlock it if the lock is no longer needed."},
		{ID: "owners-in-one-zone", Severity: model.Warning, Title: "Two owners of a partition are in the same zone", partitions: ownersInOneZone,
			Why:  "The failure of one zone stops both.",
			Cure: "Check the zone setting of the two instances."},
	}
}

// kafkaRules returns the rules that check the Kafka topic and its consumers.
func kafkaRules() []Rule {
	return []Rule{
		{ID: "kafka-no-leader", Severity: model.Critical, Title: "A partition of the Kafka topic has no leader", views: kafkaUnavailable,
			Why:  "No broker accepts spans for this partition or returns them. Exports with traces of the partition fail.",
			Cure: "Start the brokers that hold its replicas."},
		{ID: "kafka-unread", Severity: model.Critical, Title: "Nothing reads a partition of the Kafka topic", views: kafkaUnread,
			Why:  "No running block-builder or live-store has the partition. Without a block-builder, spans stay in Kafka and are lost when the retention of the topic ends.",
			Cure: "Start the consumer. It continues where the last one stopped. Tempo's block-builders skip partitions that are not in the ring: start a live-store of such a partition to restore it."},
		{ID: "kafka-stuck", Severity: model.Critical, Title: "A consumer of the Kafka topic makes no progress", views: kafkaStuck,
			Why:  "A block-builder or live-store owns the partition, but has processed nothing for minutes although there are records. Without a block-builder, spans are lost when the retention of the topic ends; without a live-store, recent spans are missing in queries, which report that.",
			Cure: "Read the log of the instance: the usual causes are an unreachable broker or bucket, and a full disk. Restarting it moves the partition of a block-builder to another one."},
		{ID: "kafka-lagging", Severity: model.Warning, Title: "A consumer of the Kafka topic is behind", views: kafkaLagging,
			Why:  "It processes records, but the oldest ones wait for longer than usual. After an outage it catches up by itself.",
			Cure: "If the lag grows, start more block-builders, or live-stores with partitions of their own."},
	}
}
