//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// layout is an installation that takes the busy load.
type layout struct {
	name     string
	targets  []string // as for startTargets; none for Tempo
	settings string
	kafka    bool
}

var nodePerZone = []string{"all@a", "all@b", "all@c"}

var layouts = map[string]layout{
	"one": {targets: oneProcess},
	"three": {
		targets:  []string{"all", "all", "all"},
		settings: clusterSettings + "ingester: {lifecycler: {ring: {replication_factor: 3}}}\n",
	},
	"partitions": {targets: nodePerZone, settings: clusterSettings + "distributor: {write_path: partitions}\n"},
	"kafka":      {targets: nodePerZone, settings: clusterSettings, kafka: true},
	"zones": {
		targets: []string{
			"ingester@a", "ingester@b", "ingester@c", "ingester@a", "ingester@b", "ingester@c",
			"distributor", "metrics-generator", "backend-worker", "querier", "querier", "query-frontend",
		},
		settings: clusterSettings + "ingester: {lifecycler: {ring: {replication_factor: 3, zone_awareness_enabled: true}}}\n",
	},
}

func layoutNames() string { return strings.Join(slices.Sorted(maps.Keys(layouts)), ", ") }

// selectLayouts returns the layouts that c names, and then Tempo, if c has one.
func selectLayouts(c config) (list []layout, err error) {
	for name := range strings.SplitSeq(c.busy.layouts, ",") {
		l, ok := layouts[name]
		if !ok {
			return nil, fmt.Errorf("unknown layout %q; there are %s", name, layoutNames())
		}
		l.name = name
		list = append(list, l)
	}
	if c.tempo != "" {
		list = append(list, layout{name: "Tempo"})
	}
	return list, nil
}

func (l layout) isTempo() bool { return l.targets == nil }

// tempoDefaults only moves the directories of Tempo.
const tempoDefaults = `live_store: {shutdown_marker_dir: marker, wal: {path: live}}
storage:
  trace:
    wal: {path: wal}
`

// start starts the processes, and waits until they know each other.
func (l layout) start(ctx context.Context, c config, s *server, store *slowStore) error {
	if l.isTempo() {
		return s.startTempo(ctx, c, store, withoutLimits+tempoDefaults)
	}
	text := fmt.Appendf([]byte(withoutLimits+l.settings), bucketSettings, 0, storeBucket, store.Listener.Addr())
	if l.kafka {
		text = fmt.Appendf(text, kafkaSettings, c.kafka, time.Now().UnixNano())
	}
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), text, 0o600); err != nil {
		return err
	}
	s.data = filepath.Join(c.dir, "unused")
	if err := s.startTargets(ctx, c, l.targets); err != nil {
		return err
	}
	for _, node := range s.running("all", "distributor") {
		joined := func() (bool, error) { return node.knows(ctx, s.running("all", "ingester")) }
		if err := s.await(ctx, "ingesters", joined); err != nil {
			return err
		}
	}
	return s.await(ctx, "queriers", func() (bool, error) { return s.servesQueries(ctx) })
}

// knows reports whether the ring of ingesters has all of them.
func (s *server) knows(ctx context.Context, ingesters []*server) (bool, error) {
	return s.ringHas(ctx, "/ingester/ring", ingesters)
}

// ringHas reports whether the page of a ring has all of some instances.
func (s *server) ringHas(ctx context.Context, page string, instances []*server) (bool, error) {
	_, ring, err := s.get(ctx, page, "application/json")
	missing := func(i *server) bool { return !strings.Contains(string(ring), strconv.Quote(i.processes[0].id)) }
	return !slices.ContainsFunc(instances, missing), err
}
