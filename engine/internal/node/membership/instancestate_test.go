package membership

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// epoch is the start time of scripts.
var epoch = time.Unix(1_800_000_000, 0)

// machineTeller executes a script with one instance state.
type machineTeller struct {
	cfg Config
	m   instanceState
	d   *ring.Desc
	now time.Time
	rng *rand.Rand
}

func TestMachineScripts(t *testing.T) {
	runScripts(t, "machine", func(_ *testing.T, play func(interpreter)) {
		s := &machineTeller{now: epoch, d: ring.NewDesc(), rng: rand.New(rand.NewPCG(1, 2))}
		play(s.exec)
	})
}

func (s *machineTeller) exec(cmd string, a args) string {
	switch cmd {
	case "machine":
		s.cfg = configFrom(a)
		s.m = instanceState{cfg: &s.cfg, tokens: tokens(a.get("file", ""))}
	case "put":
		s.d.Instances[a.name(0)] = instanceFrom(a, s.now)
	case "drop":
		delete(s.d.Instances, a.name(0))
	case "sleep":
		s.now = s.now.Add(duration(a.name(0)))
	case "tick":
		return s.step(tick{})
	case "readonly":
		return s.step(setReadOnly{a.name(0) == "on"})
	case "leave":
		return s.step(leave{})
	case "depart":
		return s.step(depart{keep: a.name(0) == "keep"})
	case "show":
		return s.show()
	case "tokens":
		return fmt.Sprint(s.m.tokens)
	case "ready":
		rule, detail := readiness(s.m, ring.New(s.d, s.cfg.Lookup), s.now)
		if rule == "" {
			return "yes"
		}
		return rule + ": " + detail
	default:
		return "unknown command " + cmd
	}
	return ""
}

func (s *machineTeller) step(ev any) string {
	next, e, err := s.m.step(ev, s.d, s.now, s.rng)
	if err != nil {
		return "error: " + err.Error()
	}
	s.m = next
	var b strings.Builder
	for _, n := range e.events {
		fmt.Fprintln(&b, n)
	}
	if !e.changed {
		b.WriteString("nothing written\n")
	} else if inst, ok := s.d.Instances[s.cfg.ID]; ok {
		b.WriteString("wrote " + describe(inst, s.now) + "\n")
	}
	if e.save && s.cfg.NumTokens > 0 {
		fmt.Fprintf(&b, "saved %d tokens\n", len(next.tokens))
	}
	return b.String()
}

func (s *machineTeller) show() string {
	var b strings.Builder
	for _, id := range slices.Sorted(maps.Keys(s.d.Instances)) {
		b.WriteString(describe(s.d.Instances[id], s.now) + "\n")
	}
	return b.String()
}

func configFrom(a args) Config {
	cfg := DefaultConfig()
	cfg.Key, cfg.Name = "collectors/ring", "ingester"
	cfg.ID = a.name(0)
	cfg.Addr = a.get("addr", cfg.ID+":1")
	cfg.Zone = a.get("zone", "")
	cfg.NumTokens = a.num("tokens", 0)
	cfg.JoinAfter = a.duration("join", 0)
	cfg.ObservePeriod = a.duration("observe", 0)
	cfg.MinReadyDuration = a.duration("minready", 0)
	cfg.AutoForget = a.num("forget", 0)
	cfg.UnregisterOnShutdown = a.flag("unregister", true)
	cfg.dispensable = func(i ring.Instance) bool { return slices.Contains(strings.Split(a.get("left", ""), ","), i.ID) }
	cfg.TokensFile = a.get("tokensfile", "")
	cfg.Lookup.ReplicationFactor = a.num("rf", 1)
	return cfg
}

func instanceFrom(a args, now time.Time) ring.Instance {
	id := a.name(0)
	state, _ := ring.ParseState(a.get("state", "ACTIVE"))
	return ring.Instance{
		ID: id, Addr: a.get("addr", id+":1"), Zone: a.get("zone", ""), State: state,
		Timestamp:                now.Add(a.duration("beat", 0)).Unix(),
		RegisteredTimestamp:      now.Add(a.duration("registered", 0)).Unix(),
		Tokens:                   tokens(a.get("tokens", "")),
		ReadOnly:                 a.flag("readonly", false),
		ReadOnlyUpdatedTimestamp: readOnlyAt(a, now),
	}
}

func readOnlyAt(a args, now time.Time) int64 {
	if a.get("readonly", "") == "" {
		return 0
	}
	return now.Unix()
}

// TestMachineAlwaysMovesForward checks with random actions that a written entry always wins over the
// previous one, and that an active instance has the configured number of tokens.
func TestMachineAlwaysMovesForward(t *testing.T) {
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 7))
		cfg := configFrom(args{"a", "tokens=3", "join=3s", "observe=4s", "forget=2"})
		d := &ring.Desc{Instances: map[string]ring.Instance{}}
		m, now := instanceState{cfg: &cfg}, epoch
		for range 60 {
			now = now.Add(time.Duration(rng.IntN(7000)-1500) * time.Millisecond) // clocks jump back, too
			var ev any = tick{}
			switch rng.IntN(10) {
			case 0:
				ev = setReadOnly{rng.IntN(2) == 0}
			case 1:
				delete(d.Instances, "a")
			case 2:
				b := ring.Instance{ID: "b", State: ring.Active, Timestamp: now.Unix(), Tokens: slices.Clone(m.tokens)}
				d.Instances["b"] = b
			}
			before := d.Instances["a"]
			next, e, err := m.step(ev, d, now, rng)
			if err != nil {
				if m.phase != phaseNew {
					t.Fatalf("seed %d: %v", seed, err)
				}
				continue
			}
			m = next
			after := d.Instances["a"]
			if !sameContent(before, after) && after.Timestamp <= before.Timestamp {
				t.Fatalf("seed %d: %+v does not beat %+v", seed, after, before)
			}
			if e.changed && m.phase == phaseActive && len(after.Tokens) != cfg.NumTokens {
				t.Fatalf("seed %d: active with %d tokens", seed, len(after.Tokens))
			}
		}
	}
}
