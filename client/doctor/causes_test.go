package doctor_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/script"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const causeScript = "testdata/causes.txt"

func causeScripts(t *testing.T) string {
	text, err := os.ReadFile(causeScript)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// process is a tempod of a scripted cluster. Its state is one that [viewOf] knows, or "".
type process struct{ id, target, zone, machine, state, product string }

func passing(requests ringapi.Requests) ringapi.Check {
	return ringapi.Check{Requests: requests, State: ringapi.CheckPasses}
}

// viewOf returns what ringctl learns about some processes from the node of one of them.
func viewOf(all []process, from int) *model.Snapshot {
	o := model.Options{Label: "test", Mode: model.Observe, ReplicationFactor: 3, HeartbeatTimeout: time.Minute,
		ZoneAware: new(all[0].zone != ""), Probes: &model.Probes{Failed: map[string]model.Contact{}}}
	v := &gossip.View{From: fmt.Sprintf("10.0.0.%d:7946", from), At: now}
	rings := map[string]*ring.Desc{"ingester": ring.NewDesc(), "distributor": ring.NewDesc(), "querier": ring.NewDesc()}
	tokens := clienttest.Ring("any", len(all), 64, now)
	for n, p := range all {
		node := wire.Node{Name: p.id, Addr: fmt.Sprintf("10.0.0.%d:7946", n), Meta: wire.Meta{Instance: p.id}}
		entry := tokens.Instances[fmt.Sprint("any-", n)]
		entry.ID, entry.Zone, entry.Addr = p.id, p.zone, fmt.Sprintf("10.0.0.%d:9095", n)
		report := &ringapi.Node{WritePaths: []string{"replicated"}}
		if p.target == "distributor" || p.target == "all" {
			report.Checks = append(report.Checks, passing(ringapi.RequestsWrites))
		}
		if p.target == "query-frontend" || p.target == "all" {
			report.Checks = append(report.Checks, passing(ringapi.RequestsQueries))
		}
		described := &model.Process{Name: p.id, Node: node.Addr, Product: "tempod", Roles: []string{p.target},
			Instances: []string{p.id}, Report: report}
		if p.product != "" {
			described.Product, described.Report = p.product, nil
		}
		failed := ringapi.Outcomes{Total: 8, Failed: 8, Error: "its log has the cause"}
		switch p.state {
		case "killed":
			o.Probes.Failed[node.Addr], described = model.Refused, nil
		case "hangs":
			o.Probes.Failed[node.Addr], described = model.Unresponsive, nil
		case "silent":
			o.Probes.Failed[node.Addr], described = model.Unanswered, nil
		case "forgotten": // by gossip, before the heartbeat timeout
			entry.Timestamp, described = now.Unix()-50, nil
		case "dead-for-an-hour":
			entry.Timestamp, described = now.Unix()-3600, nil
		case "late": // in every view
			entry.Timestamp -= 90
		case "late-in-first-view":
			if from == 0 {
				entry.Timestamp -= 90
			}
		case "full":
			report.CannotStore = map[string]string{"ingester": "no space left on device"}
		case "unchecked":
			report.Checks = nil
		case "leaving":
			entry.State = ring.Leaving
		case "queries-fail":
			described.Queries = &failed
		case "writes-fail":
			described.Traffic = &ringapi.Traffic{Writes: failed}
		}
		if p.state != "forgotten" && p.state != "dead-for-an-hour" {
			v.Nodes = append(v.Nodes, node)
		}
		if described != nil {
			o.Probes.Processes = append(o.Probes.Processes, described)
		}
		if p.machine != "" {
			o.Pods = append(o.Pods, model.Pod{Name: p.id, Node: p.machine, Status: "Running"})
		}
		for name, d := range rings {
			if p.target == name || p.target == "all" {
				d.Instances[p.id] = entry
			}
		}
	}
	for name, d := range rings {
		key := "collectors/" + strings.Replace(name, "ingester", "ring", 1)
		if len(d.Instances) > 0 {
			v.Pairs = append(v.Pairs, wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d)})
		}
	}
	return model.Build(v, o)
}

// TestCauses runs scripts with these commands:
//
//	cluster [PRODUCT]    defines the processes, one on each line: ID, target, and optionally zone and node
//	when STATE:ID,ID ... prints the headline and the findings, from two views
//	can-stop ID ...      prints the answer for the last state
func TestCauses(t *testing.T) {
	script.Run(t, causeScript, func(t *testing.T) func([]string) string {
		var all []process
		return func(args []string) string {
			switch args[0] {
			case "cluster":
				all = nil
				product := strings.Join(args[1:len(args)-1], "")
				for line := range strings.Lines(args[len(args)-1]) {
					f := append(strings.Fields(line), "", "")
					all = append(all, process{id: f[0], target: f[1], zone: f[2], machine: f[3], product: product})
				}
				return ""
			case "can-stop":
				result, err := model.CanStop([]*model.Snapshot{viewOf(all, 0)}, model.StopRequest{IDs: args[1:]})
				if err != nil {
					return err.Error()
				}
				return fmt.Sprint(result.OK, " ", result.Reasons, " may stop: ", result.Batch)
			}
			for i := range all {
				all[i].state = ""
				for _, arg := range args[1:] {
					if state, ids, _ := strings.Cut(arg, ":"); slices.Contains(strings.Split(ids, ","), all[i].id) {
						all[i].state = state
					}
				}
			}
			views := []*model.Snapshot{viewOf(all, 0), viewOf(all, 1)}
			out := model.HeadlineOf(views...).String() + "\n"
			for _, f := range doctor.Fold(doctor.Diagnose(views, doctor.Options{})) {
				out += fmt.Sprintf("%s %s: %s\n  %s\n", f.Severity, f.Name(), f.Cause, f.Action)
			}
			return out
		}
	})
}

// TestHeadlineOfRandomFailures compares headline and findings with a count of the processes that are left.
func TestHeadlineOfRandomFailures(t *testing.T) {
	for seed := range testsize.Of[uint64](500) {
		random := rand.New(rand.NewPCG(seed, 68))
		var all []process
		left, failed := map[string]int{}, 0
		prefix := strings.Repeat("a-long-release-name-", random.IntN(5))
		for _, target := range []string{"ingester", "distributor", "querier", "query-frontend"} {
			count := 1 + random.IntN(2)
			if target == "ingester" {
				count = 3
			}
			for n := range count {
				p := process{id: fmt.Sprint(prefix, target, "-", n), target: target, zone: "abc"[n : n+1]}
				if random.IntN(4) == 0 && len(all) > 0 { // the first one shows its view
					p.state = []string{"killed", "hangs", "forgotten", "dead-for-an-hour"}[random.IntN(4)]
					failed++
				} else {
					left[target]++
				}
				all = append(all, p)
			}
		}
		views := []*model.Snapshot{viewOf(all, 0)}
		h := model.HeadlineOf(views...)
		state := func(works bool) model.Service {
			if works {
				return model.Working
			}
			return model.Failing
		}
		quorum := left["ingester"] >= 2
		writes, queries := quorum && left["distributor"] > 0, quorum && left["querier"]*left["query-frontend"] > 0
		if h.Writes != state(writes) || h.Queries != state(queries) || (h.Verdict == model.Critical) == (writes && queries) {
			t.Errorf("seed %d: got %q, want writes that %s and queries that %s", seed, h, state(writes), state(queries))
		}
		lines := h.Lines(66)
		if len(lines) > 2 || slices.ContainsFunc(lines, func(l string) bool { return utf8.RuneCountInString(l) > 66 }) {
			t.Errorf("seed %d: got the lines %q, want at most two of 66 characters", seed, lines)
		}
		found := doctor.Fold(doctor.Diagnose(views, doctor.Options{}))
		if len(found) > len(h.Causes) || len(h.Causes) > failed || (len(found) == 0) != (h.Verdict == model.OK) {
			t.Errorf("seed %d: got %d findings for %q, want at most one for each of its causes: %+v",
				seed, len(found), h, found)
		}
	}
}
