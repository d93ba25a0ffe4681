package client

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
)

// ReplicaStatus describes how complete the recent spans of an ingester or live-store are.
type ReplicaStatus struct {
	Server    string `json:"server"`
	Component string `json:"component"`
	// Instance is its ID in the ring. Silent is true if it has not reported, so that its figures are missing.
	Instance string `json:"instance,omitempty"`
	Silent   bool   `json:"silent,omitempty"`
	// Behind counts the other replicas that may have spans which this one lacks.
	Behind int64 `json:"behind"`
	// Missing are spans that it lacks and is copying from others, Repaired those that it has copied since its start.
	Missing  int64 `json:"missing"`
	Repaired int64 `json:"repaired"`
	// Unconfirmed counts the queries that it left to other replicas, because it could not confirm that it has every span.
	Unconfirmed int64 `json:"unconfirmed"`
	// Left estimates the spans that it has yet to copy after a restart or a change of the ring, and SecondsLeft the time
	// for that. SecondsLeft is 0 until the first spans are copied.
	Left        int64 `json:"left,omitempty"`
	SecondsLeft int64 `json:"secondsLeft,omitempty"`
	// Awaited counts the absent instances whose share it does not copy yet, because they may be restarting. It begins to
	// copy after SecondsUntilCopy.
	Awaited          int64 `json:"awaited,omitempty"`
	SecondsUntilCopy int64 `json:"secondsUntilCopy,omitempty"`
}

// SpansLeft returns about how many spans the replica has yet to copy. Left counts only those of a restart or a
// change of the ring, so Missing can be larger.
func (r ReplicaStatus) SpansLeft() int64 { return max(r.Left, r.Missing) }

// TimeLeft describes how long the replica will copy, or wait before it copies. It is "" if that is not known.
func (r ReplicaStatus) TimeLeft() string {
	switch {
	case r.SecondsLeft > 0:
		return "about " + model.FormatAge(time.Duration(r.SecondsLeft)*time.Second)
	case r.Awaited > 0 && r.SpansLeft() == 0:
		return "copies in " + model.FormatAge(time.Duration(r.SecondsUntilCopy)*time.Second)
	}
	return ""
}

// Replicas reads from the metrics of tempod processes, at their base URLs, how complete the recent spans of each replica are.
// Processes that did not answer are in an [UnreachableError] beside the others.
func (c *Client) Replicas(ctx context.Context, urls []string) ([]ReplicaStatus, error) {
	metrics, failed := c.net.Metrics(ctx, urls)
	var all []ReplicaStatus
	for _, m := range metrics {
		all = append(all, replicasOf(m)...)
	}
	slices.SortFunc(all, func(a, b ReplicaStatus) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Server, b.Server))
	})
	return all, unreachable(failed)
}

func replicasOf(metrics transport.Metrics) []ReplicaStatus {
	var out []ReplicaStatus
	for name, field := range map[string]func(*ReplicaStatus) *int64{
		"peers_behind":              func(r *ReplicaStatus) *int64 { return &r.Behind },
		"missing_spans":             func(r *ReplicaStatus) *int64 { return &r.Missing },
		"repaired_spans_total":      func(r *ReplicaStatus) *int64 { return &r.Repaired },
		"unconfirmed_queries_total": func(r *ReplicaStatus) *int64 { return &r.Unconfirmed },
		"recovery_spans":            func(r *ReplicaStatus) *int64 { return &r.Left },
		"recovery_seconds":          func(r *ReplicaStatus) *int64 { return &r.SecondsLeft },
		"awaited_instances":         func(r *ReplicaStatus) *int64 { return &r.Awaited },
		"awaiting_seconds":          func(r *ReplicaStatus) *int64 { return &r.SecondsUntilCopy },
	} {
		for _, s := range metrics.Series("tempod_replica_" + name) {
			component := s.Labels["component"]
			i := slices.IndexFunc(out, func(r ReplicaStatus) bool { return r.Component == component })
			if i < 0 {
				i = len(out)
				out = append(out, ReplicaStatus{Server: metrics.URL, Component: component})
			}
			*field(&out[i]) = int64(s.Value)
		}
	}
	return out
}
