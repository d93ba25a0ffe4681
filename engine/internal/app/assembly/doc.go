// Package assembly creates the components of a target, connects them, and starts and stops them in order. Start with
// [Open]. It decides nothing itself; the packages beside it do:
//
//   - lifecycle runs the services and knows the readiness, and shutdown hands the replicas over before a stop.
//   - ports and server have the listeners, and the rules for requests.
//   - preflight checks the machine, and join checks the cluster that a node has found.
//   - buckets, rings and kafka connect the process to the bucket, the rings and the topic.
//   - limits knows the limits of each tenant, and horizon the times on which exact results rely.
//   - workers lets backend workers cooperate, and flush gets recent spans into a backup.
//   - selfcheck and risks judge the health of the process, and status reports it.
//
// Those of them that import the configuration have their tests here. The configuration imports most of the engine, so
// each further test binary would take seconds to link.
package assembly
