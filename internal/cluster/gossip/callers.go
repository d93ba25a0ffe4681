package gossip

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// Nodes also call each other outside gossip, at the addresses in the rings. Such an address can belong to a node of
// another cluster by now, so these calls name the cluster, and the receiver applies the rules of gossip to the name.

// maxNamedMarks bounds the marks in the name of a cluster. The receiver may not have read the ID of a new node yet,
// but it knows the members that the new node has found.
const maxNamedMarks = 4

// NameInCalls returns the text by which [Cluster.AdmitCall] recognizes a node of this cluster.
func (c *Cluster) NameInCalls() string {
	if c.kin == nil {
		return " " + c.cfg.ClusterLabel
	}
	c.kin.mu.Lock()
	defer c.kin.mu.Unlock()
	return strings.Join(c.kin.named, ",") + " " + c.cfg.ClusterLabel
}

// AdmitCall returns an error if the result of a caller's [Cluster.NameInCalls] belongs to another cluster.
func (c *Cluster) AdmitCall(ctx context.Context, name string) error {
	marks, label, _ := strings.Cut(name, " ")
	if cfg := &c.cfg; !cfg.ClusterLabelVerificationDisabled && label != cfg.ClusterLabel &&
		!slices.Contains(cfg.ClusterLabelsAccepted, label) {
		return errors.New("it belongs to a cluster with another memberlist.cluster_label")
	}
	if c.kin == nil || marks == "" {
		return nil
	}
	// The mark may be a probe that the caller has written a moment ago.
	ctx, cancel := context.WithTimeout(ctx, doubtTimeout)
	defer cancel()
	if !c.kin.knowsSince(ctx, time.Now(), strings.SplitN(marks, ",", maxNamedMarks)) {
		return errOtherCluster
	}
	return nil
}
