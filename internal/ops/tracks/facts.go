package tracks

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Fact is a sentence about a picture.
type Fact struct {
	Verdict model.Verdict
	Text    string
}

// Facts describes the missing holders, the copies of the keys, and the margin.
func (p *Picture) Facts() []Fact { return append(p.Missing(), p.CopiesFact(), p.MarginFact()) }

// mostNamed is the number of instances or partitions that a fact names.
const mostNamed = 3

func (h *Holder) predicate(several bool) string {
	is, takes := "is ", "takes "
	if several {
		is, takes = "are ", "take "
	}
	switch h.Trouble {
	case Stopped:
		return is + "stopped"
	case Doubtful:
		return "may be down"
	case Refusing:
		return takes + "no writes"
	case Changing:
		return is + h.State
	default:
		return is + "down"
	}
}

// Verdict returns how bad a trouble is for its holder.
func (t Trouble) Verdict() model.Verdict {
	switch t {
	case Down, Stopped, Refusing:
		return model.Critical
	case Doubtful:
		return model.Unknown
	default:
		return model.Warning
	}
}

// Missing names the holders that are gaps, with one sentence for each trouble. A zone stands for all its holders.
func (p *Picture) Missing() (facts []Fact) {
	var troubled []Holder
	inZone := map[string]int{}
	for _, h := range p.Holders {
		inZone[h.Zone]++
		if h.Trouble != None {
			troubled = append(troubled, h)
		}
	}
	slices.SortStableFunc(troubled, func(a, b Holder) int {
		return cmp.Or(int(a.Trouble-b.Trouble), strings.Compare(a.predicate(false), b.predicate(false)))
	})
	for len(troubled) > 0 {
		first, alike := troubled[0], map[string]int{}
		n := 0
		for ; n < len(troubled) && troubled[n].predicate(false) == first.predicate(false); n++ {
			alike[troubled[n].Zone]++
		}
		var zones, ids []string
		for _, h := range troubled[:n] {
			zone := zoneName(h.Zone) + " (" + humanize.Count(alike[h.Zone], "instance") + ")"
			if h.Zone == "" || alike[h.Zone] == 1 || alike[h.Zone] < inZone[h.Zone] {
				ids = append(ids, h.ID)
			} else if !slices.Contains(zones, zone) {
				zones = append(zones, zone)
			}
		}
		names := append(zones, ids...)
		facts = append(facts, Fact{first.Trouble.Verdict(), enumerate(names) + " " + first.predicate(len(names) > 1)})
		troubled = troubled[n:]
	}
	return facts
}

// enumerate joins names as in "a, b and c", and counts those beyond the first few.
func enumerate(names []string) string {
	if last := len(names) - 1; last > 0 && last < mostNamed {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return humanize.List(names, mostNamed)
}

// CopiesFact describes the shares of the keys by their healthy copies.
func (p *Picture) CopiesFact() Fact {
	fact := Fact{model.OK, model.CopiesText(p.Copies())}
	for n := range p.Sections {
		fact.Verdict = fact.Verdict.Worse(p.Verdict(&p.Sections[n]))
	}
	return fact
}

// MarginFact describes what the ring can lose. It only words the judgement of can-stop, so it cannot disagree with
// that. It does not follow [Picture.Stopping].
func (p *Picture) MarginFact() Fact {
	if p.partitions != nil {
		return p.partitionsMargin()
	}
	write, read := p.snapshot.Margins(p.ring.Key)
	margin, known := Margin(write, read)
	switch {
	case write == nil && read == nil:
		return Fact{model.OK, "No request needs a quorum of this ring"}
	case !known:
		return Fact{model.Unknown, "Whether the ring can lose an instance is unknown"}
	case margin < 0:
		return Fact{model.Critical, "Stop no other instance: " + failures(write, read)}
	case margin == 0:
		text := cmp.Or(p.snapshot.Limit(p.ring), "cannot lose any instance")
		return Fact{model.Warning, strings.ToUpper(text[:1]) + text[1:]}
	}
	count := func(n int, noun string) string {
		number := strconv.Itoa(n)
		if n == 1 {
			number = "one"
		}
		if up, all := p.Up(); up < all {
			number += " more"
		}
		return number + " " + humanize.Noun(n, noun)
	}
	text := "Can lose any " + count(margin, "instance")
	if zones := p.snapshot.Leeway(p.ring).AnyZones; zones > 0 && p.ByZone {
		text += ", or " + count(zones, "whole zone")
	}
	return Fact{model.OK, text}
}

// Margin returns the smaller margin of two quorums, of which each may be nil. known is false if both are nil, or if
// one depends on something unknown.
func Margin(write, read *model.Quorum) (margin int, known bool) {
	for _, q := range []*model.Quorum{write, read} {
		switch {
		case q == nil:
		case q.Unknown:
			return 0, false
		case !q.OK:
			margin, known = min(margin, q.Margin, -1), true
		case !known || q.Margin < margin:
			margin, known = q.Margin, true
		}
	}
	return margin, known
}

// failures says which requests fail.
func failures(write, read *model.Quorum) string {
	var parts []string
	if write != nil && !write.OK {
		keys := "keys"
		if write.Tenant != "" {
			keys = "the keys of tenant " + write.Tenant
		}
		parts = append(parts, "writes fail for "+humanize.Spaced(humanize.WholePercent(write.Without))+" of "+keys)
	}
	if read != nil && !read.OK {
		parts = append(parts, "queries fail")
	}
	return strings.Join(parts, ", and ")
}

func (p *Picture) partitionsMargin() Fact {
	r := p.partitions
	margin, known := Margin(p.snapshot.Margins(r.Key))
	leeway := &model.Leeway{}
	if owners, ok := p.snapshot.Ring(r.InstanceRing); ok && margin == 0 {
		leeway = p.snapshot.Leeway(owners)
	}
	var weakest, spare []string
	for i := range r.Partitions {
		part := &r.Partitions[i]
		if n := p.snapshot.OwnersToSpare(r, part); n == nil || *n > max(margin, -1) {
			continue
		}
		weakest = append(weakest, strconv.Itoa(int(part.ID)))
		for _, o := range part.Owners {
			if slices.Contains(leeway.MayStop, o.Instance) {
				spare = append(spare, o.Instance)
			}
		}
	}
	which := humanize.Noun(len(weakest), "partition") + " " + enumerate(weakest)
	switch {
	case r.Write == nil && r.Read == nil && r.Verdict != model.Unknown:
		return Fact{model.OK, "No request needs the owners of these partitions"}
	case !known:
		return Fact{model.Unknown, "Whether the partitions can lose an owner is unknown"}
	case margin < 0:
		return Fact{model.Critical, "Too few owners of " + which + ": " + failures(r.Write, r.Read)}
	case margin == 0:
		text := "Cannot lose another owner of " + which
		if len(spare) > 0 {
			slices.Sort(spare)
			text += " except " + enumerate(spare)
		}
		// The reason follows where the owners that are down do not explain it.
		if counted, _ := Margin(r.Write, r.Read); counted > 0 && leeway.Objection.Text != "" {
			text += ": " + leeway.Objection.String()
		}
		return Fact{model.Warning, text}
	case margin == 1:
		return Fact{model.OK, "Can lose one owner of each partition"}
	}
	return Fact{model.OK, "Can lose " + humanize.Count(margin, "owner") + " of each partition"}
}

// Rim returns the marks on the rim of a circle, as in "11 % have no quorum". Keys with all their copies have none.
func (p *Picture) Rim() (marks []Fact) {
	for _, mark := range []Fact{{model.Warning, "lack a copy"}, {model.Unknown, "may have no quorum"},
		{model.Critical, "have no quorum"}} {
		var marked Section
		for n := range p.Sections {
			if p.Verdict(&p.Sections[n]) == mark.Verdict {
				marked.Keys += p.Sections[n].Keys
			}
		}
		if marked.Keys > 0 {
			mark.Text = humanize.Spaced(humanize.WholePercent(marked.Percent())) + " " + mark.Text
			marks = append(marks, mark)
		}
	}
	return marks
}
