package client

import (
	"cmp"
	"context"
	"slices"

	"github.com/ringctl/ringctl/client/internal/transport"
)

// ReplicaStatus describes how complete the recent spans of an ingester or live-store are.
type ReplicaStatus struct {
	Server    string `json:"server"`
	Component string `json:"component"`
	// Behind counts the other replicas that may have spans which this one lacks.
	Behind int64 `json:"behind"`
	// Missing are spans that it lacks and is copying from others, Repaired those that it has copied since its start.
	Missing  int64 `json:"missing"`
	Repaired int64 `json:"repaired"`
	// Unconfirmed counts the queries that it left to other replicas, because it could not confirm that it has every span.
	Unconfirmed int64 `json:"unconfirmed"`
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
