// Package client reads the rings of a running cluster and changes them safely.
//
// It speaks the gossip protocol that tempod, Tempo, Mimir, Loki, Pyroscope and Cortex share, so it needs no
// help from the servers. Start with [New] and [Client.Snapshot]:
//
//	c, err := client.New(client.Config{Seeds: []string{"127.0.0.1:7946"}, Label: "tempod"})
//	snap, err := c.Snapshot(ctx)
//
// That reads a tempod with its default settings. Label is the cluster's memberlist.cluster_label, which the other
// products leave empty by default. The example of package engine runs these lines against a real tempod.
//
// A [model.Snapshot] is the complete view of one node, with health, ownership and quorum. [Client.Views] reads the views of
// all nodes, which may disagree; [Client.Watch] follows changes. Package model judges and compares snapshots.
//
// A change has two steps. [Client.PlanForget] and [Client.PlanPartition] read the ring from several nodes and check the
// effect. [Client.Apply] sends one message per entry to every node and reads them back until all agree. [Client.Drain] makes
// such changes over hours, each when it is safe.
//
// What it does not do: it never deletes a key, never forwards state it received, and never writes an entry it has not
// read in full. In gossip it sends single entries; in etcd and Consul it changes them by compare-and-swap on the ring.
package client
