package robustness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// history is a cluster and what happens to it. As text, it has the cluster in its first line, and a step in each
// further line. A step that does not apply, such as the start of a running node, does nothing, so any step can be
// left out when a history is shortened.
type history struct {
	layout layout
	steps  []step
}

// step is a verb of [stepKinds] and its arguments.
type step []string

func (s step) String() string { return strings.Join(s, " ") }

// option returns the value of an argument such as age=3h, or "".
func (s step) option(name string) string {
	for _, word := range s {
		if value, ok := strings.CutPrefix(word, name+"="); ok {
			return value
		}
	}
	return ""
}

// The shapes of a cluster.
const (
	shapeAll        = "all"        // each node runs all components
	shapeIngesters  = "ingesters"  // ingesters, and two front nodes with all other components
	shapePartitions = "partitions" // the same with live-stores, which own two partitions
)

// layout describes a cluster at its start.
type layout struct {
	shape      string
	replicas   int  // nodes with recent data
	zones      int  // 0: no zone awareness
	factor     int  // of the replicated write path
	retention  int  // in minutes; 0: [longRetention]
	unregister bool // an ingester leaves the ring at its shutdown
	autoForget bool
	oneSeed    bool // only the first node is in join_members
	twoSeeds   bool // only the first two nodes are
	slowGossip bool // gossip has Tempo's settings
	noFlush    bool // a replica uploads nothing at its shutdown
	handover   bool // a replica shuts down with the delay and the handover of the Helm chart
	bothPaths  bool // a cluster of ingesters also has one live-store, to which tenants can move
	tenants    bool // there are several tenants
	shortWaits bool // blocks are cut, merged and settled in minutes
	kafka      bool // spans reach the live-stores through Kafka, and two block-builders write the blocks
	traffic    bool // users keep sending spans between the steps
}

func (l *layout) numbers() map[string]*int {
	return map[string]*int{"replicas": &l.replicas, "zones": &l.zones, "factor": &l.factor, "retention": &l.retention}
}

func (l *layout) switches() map[string]*bool {
	return map[string]*bool{
		"unregister": &l.unregister, "auto-forget": &l.autoForget, "one-seed": &l.oneSeed,
		"short-waits": &l.shortWaits, "traffic": &l.traffic, "kafka": &l.kafka, "two-seeds": &l.twoSeeds,
		"slow-gossip": &l.slowGossip, "no-flush": &l.noFlush, "handover": &l.handover, "both-paths": &l.bothPaths,
		"tenants": &l.tenants,
	}
}

func (l *layout) String() string {
	var numbers, switches []string
	for name, n := range l.numbers() {
		if *n != 0 {
			numbers = append(numbers, fmt.Sprintf("%s=%d", name, *n))
		}
	}
	for name, on := range l.switches() {
		if *on {
			switches = append(switches, name)
		}
	}
	slices.Sort(numbers)
	slices.Sort(switches)
	return strings.Join(slices.Concat([]string{"cluster", l.shape}, numbers, switches), " ")
}

func parseLayout(s step) (l layout, err error) {
	if len(s) < 2 || s[0] != "cluster" || !slices.Contains([]string{shapeAll, shapeIngesters, shapePartitions}, s[1]) {
		return l, fmt.Errorf("got %q, want cluster and a shape", s)
	}
	l.shape = s[1]
	for _, word := range s[2:] {
		name, value, _ := strings.Cut(word, "=")
		switch number, on := l.numbers()[name], l.switches()[word]; {
		case on != nil:
			*on = true
		case number == nil:
			return l, fmt.Errorf("a cluster has no setting %q", word)
		default:
			*number, err = strconv.Atoi(value)
			if err != nil {
				return l, err
			}
		}
	}
	return l, nil
}

func (h history) String() string {
	lines := []string{h.layout.String()}
	for _, s := range h.steps {
		lines = append(lines, s.String())
	}
	return strings.Join(lines, "\n") + "\n"
}

// parseHistory reads the text of a history. A # begins a comment.
func parseHistory(text string) (h history, err error) {
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		s := step(strings.Fields(line))
		switch {
		case len(s) == 0:
		case h.layout.shape == "":
			h.layout, err = parseLayout(s)
		case stepKinds[s[0]] == nil:
			err = fmt.Errorf("there is no step %q", s[0])
		default:
			h.steps = append(h.steps, s)
		}
		if err != nil {
			return h, err
		}
	}
	return h, nil
}

// formatDuration writes 90 minutes as 1h30m instead of 1h30m0s.
func formatDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}
