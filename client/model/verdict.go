package model

import (
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/internal/humanize"
)

// problem is one problem of a ring.
type problem struct {
	verdict Verdict
	text    string
}

// worstFirst sorts problems and returns the verdict, the worst problem and all problems.
func worstFirst(problems []problem) (Verdict, string, []string) {
	if len(problems) == 0 {
		return OK, "", nil
	}
	slices.SortStableFunc(problems, func(a, b problem) int { return b.verdict.Rank() - a.verdict.Rank() })
	texts := make([]string, len(problems))
	for i, p := range problems {
		texts[i] = p.text
	}
	return problems[0].verdict, texts[0], texts
}

// discount turns the problems of an unused ring into warnings, because no request fails.
func discount(problems []problem, unused bool) []problem {
	for i, p := range problems {
		if unused && p.verdict != Warning {
			problems[i] = problem{Warning, "unused ring: " + p.text}
		}
	}
	return problems
}

// judge finds the problems of an instance ring.
func (r *Ring) judge() {
	var ps []problem
	add := func(v Verdict, format string, args ...any) { ps = append(ps, problem{v, fmt.Sprintf(format, args...)}) }
	if r.Deleted {
		add(Critical, "the key is marked as deleted")
	}
	if len(r.Instances) == 0 {
		add(r.Kind.outage(), "the ring is empty")
	}
	r.judgeHealth(add)
	r.judgeElected(add)
	for _, q := range []*Quorum{r.Write, r.Read} {
		switch {
		case q == nil || q.OK:
		case q.Unknown:
			add(Unknown, "the %s quorum depends on %s", q.Operation, JoinSome(r.withEvidence(r.uncertain())))
		case q.Error != "":
			add(Critical, "no %s quorum: %s", q.Operation, q.Error)
		default:
			add(Critical, "no %s quorum for %s of keys: %s", q.Operation, percent(q.Without), JoinSome(r.withEvidence(q.Blocking)))
		}
	}
	if n := len(r.Instances); r.Tokens > 0 && !r.Stateless && n < r.ReplicationFactor {
		add(Warning, "%s for replication factor %d%s", Plural(n, "instance"), r.ReplicationFactor, assumed(r.Assumed))
	}
	if n := len(r.DuplicateTokens); n > 0 {
		add(Warning, "%s held by more than one instance: %s", Plural(n, "token"), JoinSome(r.DuplicateTokens[0].Instances))
	}
	r.Verdict, r.Problem, r.Problems = worstFirst(discount(ps, r.Unused))
}

// judgeHealth adds the problems with the health of instances.
func (r *Ring) judgeHealth(add func(v Verdict, format string, args ...any)) {
	var unhealthy, future, unknown []string
	for i := range r.Instances {
		switch in := &r.Instances[i]; in.Health {
		case Unhealthy:
			unhealthy = append(unhealthy, in.ID)
		case Future:
			future = append(future, in.ID)
		case HealthUnknown:
			unknown = append(unknown, in.ID)
		case Healthy, NoInstance:
		}
	}
	all := Plural(len(r.Instances), "instance")
	switch n := len(unhealthy); {
	case n > 0 && n == len(r.Instances):
		add(r.Kind.outage(), "all %s unhealthy: %s", all, JoinSome(r.withEvidence(unhealthy)))
	case n > 0:
		add(Warning, "%d of %s unhealthy: %s", n, all, JoinSome(r.withEvidence(unhealthy)))
	}
	switch n := len(unknown); {
	case n > 0 && n+len(unhealthy) == len(r.Instances):
		add(Unknown, "no instance is known to be healthy: %s", JoinSome(r.withEvidence(unknown)))
	case n > 0:
		add(Warning, "the health of %d of %s is unknown: %s", n, all, JoinSome(r.withEvidence(unknown)))
	}
	if len(future) > 0 {
		add(Warning, "heartbeat from the future: %s", JoinSome(future))
	}
}

func assumed(yes bool) string {
	if yes {
		return " (assumed)"
	}
	return ""
}

// judgeElected adds the problems with the instances that do all the work of the ring.
func (r *Ring) judgeElected(add func(v Verdict, format string, args ...any)) {
	down := r.down()
	failed := slices.DeleteFunc(slices.Clone(r.Elected), func(id string) bool { return !slices.Contains(down, id) })
	switch n := len(failed); {
	case n > 0 && n == len(r.Elected):
		add(Critical, "the elected %s failed, and no other instance takes over until they are forgotten: %s", Plural(n, "instance"), JoinSome(r.withEvidence(failed)))
	case n > 0:
		add(Warning, "%d of %s failed: %s", n, Plural(len(r.Elected), "elected instance"), JoinSome(r.withEvidence(failed)))
	}
}

// outage returns the verdict for a ring of this kind without any healthy instance.
func (k Kind) outage() Verdict {
	switch k {
	case KindBestEffort, KindMembership:
		return Warning
	default:
		return Critical
	}
}

// JoinSome joins at most four names.
func JoinSome(names []string) string { return humanize.List(names, 4) }

// percent formats a share so that only 0 looks like nothing and only 100 looks like everything.
func percent(p float64) string {
	switch {
	case p > 0 && p < 0.1:
		return "<0.1 %"
	case p > 99.9 && p < 100:
		return ">99.9 %"
	case p == float64(int(p)) || p >= 100:
		return fmt.Sprintf("%.0f %%", min(p, 100))
	default:
		return fmt.Sprintf("%.1f %%", p)
	}
}
