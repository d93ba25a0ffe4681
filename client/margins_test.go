package client_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/tracks"
	"github.com/ringctl/ringctl/internal/testing/testsize"
)

// stops answers as can-stop does, about the serving instances of a ring.
type stops struct {
	view    *model.Snapshot
	ring    *model.Ring
	role    string
	serving []string
}

func (s stops) allows(ids ...string) bool {
	result, err := model.CanStop([]*model.Snapshot{s.view}, model.StopRequest{IDs: ids, NoBatch: true})
	return err == nil && result.OK
}

// allowsAny reports whether all groups of n units may stop. A unit is a list of instances.
func (s stops) allowsAny(n int, units [][]string, chosen ...string) bool {
	for i := 0; n > 0 && i < len(units); i++ {
		if !s.allowsAny(n-1, units[i+1:], slices.Concat(chosen, units[i])...) {
			return false
		}
	}
	return n > 0 || len(chosen) == 0 || s.allows(chosen...)
}

func singles(ids []string) [][]string { return slices.Collect(slices.Chunk(ids, 1)) }

// allowed returns the given instances that may stop by themselves.
func (s stops) allowed(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !s.allows(id) })
}

func (s stops) inZone(zone string) []string {
	return slices.DeleteFunc(slices.Clone(s.serving), func(id string) bool {
		i, _ := s.ring.Instance(id)
		return i.Zone != zone
	})
}

func (s stops) owners(p *model.Partition) []string {
	return slices.DeleteFunc(slices.Clone(s.serving), func(id string) bool {
		return !slices.ContainsFunc(p.Owners, func(o model.Owner) bool { return o.Instance == id })
	})
}

var (
	memberName   = regexp.MustCompile(`m-\d`)
	marginClause = regexp.MustCompile(`, (?:but|and) (can[^;]*)`)
)

func number(word string) int {
	n, _ := strconv.Atoi(strings.Replace(word, "one", "1", 1))
	return n
}

// reading is a sentence about a margin, with the test of what a person takes it to mean.
type reading struct {
	pattern string
	holds   func(s stops, m []string) bool
}

var readings = []reading{
	{`^can lose (?:any )?(one|\d) (?:more )?(?:instances?|process)(?:, or (one|\d) (?:more )?whole zones?)?$`,
		func(s stops, m []string) bool {
			zones := [][]string{s.inZone("a"), s.inZone("b"), s.inZone("c")}
			return s.allowsAny(number(m[1]), singles(s.serving)) && s.allowsAny(number(m[2]), zones)
		}},
	{`^can lose more \S+ only in zone (\w)`, func(s stops, m []string) bool {
		return slices.Equal(s.allowed(s.serving), s.inZone(m[1])) && s.allows(s.inZone(m[1])...)
	}},
	{`^can lose no \S+ except ([^:]*)`, func(s stops, m []string) bool {
		return slices.Equal(s.allowed(s.serving), memberName.FindAllString(m[1], -1))
	}},
	{`^cannot lose (m-[^:]*)`, func(s stops, m []string) bool {
		named := memberName.FindAllString(m[1], -1)
		return len(s.allowed(named)) == 0 && len(s.allowed(s.serving)) == len(s.serving)-len(named)
	}},
	{`^cannot lose (\d) of its`, func(s stops, m []string) bool {
		return len(s.allowed(s.serving)) == len(s.serving)-number(m[1])
	}},
	{`^cannot lose another owner of partitions? (\d(?: and \d)?)(?: except ([^:]*))?`, func(s stops, m []string) bool {
		var allowed []string
		for _, p := range s.view.PartitionRings[0].Partitions {
			if strings.Contains(m[1], fmt.Sprint(p.ID)) {
				allowed = append(allowed, s.allowed(s.owners(&p))...)
			}
		}
		slices.Sort(allowed)
		return len(allowed) > 3 || slices.Equal(allowed, memberName.FindAllString(m[2], -1))
	}},
	{`^can lose (one|\d) owners? of each partition`, func(s stops, m []string) bool {
		return !slices.ContainsFunc(s.view.PartitionRings[0].Partitions, func(p model.Partition) bool {
			return !s.allowsAny(number(m[1]), singles(s.owners(&p)))
		})
	}},
	{`^cannot lose any (.*), nor some (.*)`, func(s stops, m []string) bool {
		allowed := len(s.allowed(s.serving))
		if strings.Contains(m[2], s.role) {
			return allowed > 0 && allowed < len(s.serving)
		}
		return !strings.Contains(m[1], s.role) || allowed == 0
	}},
	{`^(?:cannot lose (?:any|another) ([^:]*)|may be unable|stop no other)`, func(s stops, m []string) bool {
		concerned := m[1] == "" || m[1] == "instance" || m[1] == "process" || strings.Contains(m[1], s.role)
		return !concerned || len(s.allowed(s.serving)) == 0
	}},
	{`^(whether|no request needs|too few owners)`, func(stops, []string) bool { return true }}, // they claim nothing
}

// TestMarginsAgreeWithCanStop reads every sentence and number about a margin in random clusters, and asks can-stop.
func TestMarginsAgreeWithCanStop(t *testing.T) {
	testsize.NotShort(t)
	read := make([]int, len(readings))
	for seed := range uint64(testsize.Of(4000)) {
		w := randomWorld(rand.New(rand.NewPCG(seed, 111)))
		s := stops{view: w.snapshot(), role: w.role}
		s.ring, _ = s.view.Ring(w.key)
		leeway := s.view.Leeway(s.ring)
		s.serving = slices.Sorted(slices.Values(slices.Concat(leeway.MayStop, leeway.Refused)))
		for _, i := range s.ring.Instances {
			if i.Health == model.Healthy && !slices.Contains(s.serving, i.ID) {
				t.Errorf("seed %d: the healthy %s is not judged", seed, i.ID)
			}
		}
		var sentences []string
		if m := marginClause.FindStringSubmatch(model.HeadlineOf(s.view).Text); m != nil {
			sentences = append(sentences, m[1])
		}
		if p := tracks.OfRing(s.view, s.ring, nil); p != nil && !s.ring.Unused {
			sentences = append(sentences, p.MarginFact().Text)
		}
		if margin, known := tracks.Margin(s.view.Margins(w.key)); known && margin >= 0 && !s.ring.Unused &&
			(!s.allowsAny(margin, singles(s.serving)) || (margin == 0 && s.allowsAny(1, singles(s.serving)))) {
			t.Errorf("seed %d: margin %d, but can-stop allows %v of %v", seed, margin, s.allowed(s.serving), s.serving)
		}
		for i := range s.view.PartitionRings {
			r := &s.view.PartitionRings[i]
			if p := tracks.OfPartitions(s.view, r); p != nil {
				sentences = append(sentences, p.MarginFact().Text)
			}
			for _, p := range r.Partitions {
				if n := s.view.OwnersToSpare(r, &p); n != nil && *n >= 0 &&
					(!s.allowsAny(*n, singles(s.owners(&p))) || s.allowsAny(*n+1, singles(s.owners(&p)))) {
					t.Errorf("seed %d: partition %d cannot lose exactly %d owners", seed, p.ID, *n)
				}
			}
		}
		for _, sentence := range sentences {
			sentence = strings.ToLower(sentence)
			var m []string
			at := slices.IndexFunc(readings, func(r reading) bool {
				m = regexp.MustCompile(r.pattern).FindStringSubmatch(sentence)
				return m != nil
			})
			if at < 0 {
				t.Fatalf("seed %d: this test cannot read %q", seed, sentence)
			}
			read[at]++
			if !readings[at].holds(s, m) {
				t.Errorf("seed %d: %q, but can-stop allows %v of %v", seed, sentence, s.allowed(s.serving), s.serving)
			}
		}
	}
	if testsize.Long() && slices.Contains(slices.Delete(read, 4, 5), 0) { // the rings are too small for the fifth
		t.Errorf("some sentences never occurred: %v", read)
	}
}
