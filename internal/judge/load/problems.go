package load

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// Kind is the cause of a problem. Its values are the IDs of the doctor's rules.
type Kind string

// The causes.
const (
	ShardTooSmall      Kind = "shard-too-small"
	ShardsOverlap      Kind = "shards-overlap"
	UnevenTokens       Kind = "load-uneven-tokens"
	UnevenZones        Kind = "load-uneven-zones"
	HotKey             Kind = "hot-key"
	Unexplained        Kind = "load-unexplained"
	UnevenDistributors Kind = "distributors-uneven"
	TenantRefused      Kind = "tenant-refused"
	LimitNear          Kind = "limit-near"
)

// Problem is a cause of uneven or refused load, with the change that removes it.
type Problem struct {
	Kind          Kind
	Ring, Subject string
	// Cause, Evidence, Action and Fix are those of a finding of the doctor.
	Cause       string
	Evidence    []string
	Action, Fix string
	// Predicted is the rate of the busiest instance after the action; 0 if the action moves no load.
	Predicted float64

	// signature is set if the problem may be chance. It must then be the same in two windows.
	signature string
}

const (
	// hotRatio is the ratio to the mean from which an instance is hot. Random tokens alone give about 1.15.
	hotRatio = 1.25
	// hotDistributor is the same for distributors, whose load comes in whole connections.
	hotDistributor = 1.75
	// nearShare is the part of a limit from which it is near, and headroom the factor that advice leaves above a need.
	nearShare = 0.8
	headroom  = 1.5
)

// IsHot reports whether a member has clearly more than the mean, and is not nearly idle. r may be nil.
func (r *Ring) IsHot(m *Member) bool {
	return r != nil && m != nil && valueOr(m.Ratio, 0) >= hotRatio && *m.Rate >= r.idle()
}

func (r *Ring) idle() float64 {
	if r.Unit == "bytes" {
		return product.IdleBytes
	}
	return r.report.product.Load.Idle
}

// diagnose finds the problems. before is the previous report, or nil.
func (r *Report) diagnose(before *Report) {
	all := r.unevenDistributors()
	for _, ring := range r.Rings {
		all = slices.Concat(all, ring.imbalances(), ring.nearLimits())
	}
	for _, t := range r.Tenants {
		all = append(all, r.tenantProblems(t)...)
	}
	for _, p := range all {
		signature := fmt.Sprint(p.Kind, " ", p.Ring, " ", p.signature)
		if p.signature != "" {
			r.suspected = append(r.suspected, signature)
		}
		if p.signature == "" || (before != nil && slices.Contains(before.suspected, signature)) {
			r.Problems = append(r.Problems, p)
		}
	}
}

func (r *Report) unevenDistributors() []Problem {
	var hot []string
	var busiest *Member
	for _, m := range r.Distributors {
		if valueOr(m.Ratio, 0) >= hotDistributor && *m.Rate >= 4*r.product.Load.Idle {
			hot = append(hot, m.ID)
			if busiest == nil || *m.Rate > *busiest.Rate {
				busiest = m
			}
		}
	}
	if busiest == nil {
		return nil
	}
	mean := *busiest.Rate / *busiest.Ratio
	return []Problem{{Kind: UnevenDistributors, Subject: hot[0], signature: fmt.Sprint(hot), Predicted: mean,
		Cause:    "senders prefer the distributor on " + model.JoinSome(hot),
		Evidence: []string{busiest.describe()},
		Action: fmt.Sprintf("Balance requests, not connections: put an HTTP or gRPC proxy before the distributors, or "+
			"give senders all their addresses with round_robin. Each then takes about %s.", perSecond(mean, busiest.Unit)),
	}}
}

func (m *Member) describe() string {
	return fmt.Sprintf("%s takes %s, %s the mean", m.ID, perSecond(*m.Rate, m.Unit), m.RatioText())
}

// nearLimits returns a problem for each limit of whole instances that one of them is near.
func (r *Ring) nearLimits() (out []Problem) {
	for _, b := range r.bounds(nil, r.layout, r.shards) {
		var nearest *Usage
		for _, m := range r.Instances {
			if u, ok := b.on(m); ok {
				keepNearest(&nearest, u)
			}
		}
		if nearest.IsNear() {
			out = append(out, Problem{Kind: LimitNear, Ring: r.Name, Subject: b.Setting, Cause: nearest.String(),
				Action: fmt.Sprintf("%s add instances, or raise %s to %s if they have the memory.",
					evenFirst, b.Setting, settingValue(max(nearest.Used*headroom, 10))),
				Fix: model.Command("tenants --instance", []string{nearest.Instance})})
		}
	}
	return out
}

const evenFirst = "If another finding names uneven load, follow it first. Otherwise"

// tenantProblems returns the main reason if a hundredth of what a tenant sends is refused, or else a near limit.
func (r *Report) tenantProblems(t *Tenant) []Problem {
	p := Problem{Subject: t.ID, Fix: model.Command("tenants", []string{t.ID})}
	var refusal Refusal
	var share, total float64
	for _, x := range t.Refusals {
		if part := x.Rate / cmp.Or(x.sent, t.sent()); !r.product.Load.Refusals[x.Reason].Fault {
			total += part
			if part > share {
				refusal, share = x, part
			}
		}
	}
	if total < 0.01 {
		if !t.Limit.IsNear() {
			return nil
		}
		if t.Limit.Key() != t.keyLimit.Key() {
			p.signature = t.ID // rates and buffers come in bursts
		}
		p.Kind, p.Cause = LimitNear, t.Limit.String()
		p.Action = evenFirst + " " + r.raise(t, t.Limit.Setting, t.Limit.Share()) + "."
		return []Problem{p}
	}
	p.Kind = TenantRefused
	p.Cause = cmp.Or(refusal.Setting, r.product.Title) + " refuses " +
		perSecond(refusal.Rate, cmp.Or(refusal.Unit, t.Unit))
	if t.Rate != nil {
		p.Cause += fmt.Sprintf(", %.0f%% of what the tenant sends", 100*share)
	}
	p.Cause += " (" + refusal.Reason + ")"
	if refusal.Setting == "" {
		p.Action = "Read the error in the log of the tenant's sender, and correct the data or the limit that it names."
		return []Problem{p}
	}
	need := 0.0 // for a limit on the size of one thing, it cannot be known
	for _, u := range []*Usage{t.rateLimit, t.keyLimit} {
		if u != nil && u.Setting == refusal.Setting && (!u.Assumed || u.Share() >= nearShare) {
			p.Evidence, need = append(p.Evidence, u.String()), t.sent()/max(t.sent()-refusal.Rate, t.sent()/4)
		}
	}
	if u := t.keyLimit; need == 0 && u != nil && u.Setting == refusal.Setting {
		// It is refused far below the default, so its own limit is what it has now.
		need = u.Share() * t.sent() / max(t.sent()-refusal.Rate, t.sent()/20)
	}
	if u := t.rateLimit; need > 0 && u.Share() > 1 && u.Setting == refusal.Setting && t.offered < u.Max*r.rateDivisor(t) {
		p.Evidence = append(p.Evidence,
			"the tenant's total rate is below the limit, but each distributor allows only an equal part of the limit")
	}
	p.Action = "If the tenant may send that much, " + r.raise(t, refusal.Setting, need) +
		". Otherwise the limit works as intended."
	return []Problem{p}
}

// raise describes how to raise a limit, of which a tenant needs a multiple. That is 0 if it is unknown.
func (r *Report) raise(t *Tenant, setting string, need float64) string {
	rate, now := r.product.Load.Rate, r.overrides.Number(t.ID, setting)
	switch {
	case setting == rate.Setting && t.mostOffered > 0:
		// Distributors do not divide the burst. One that holds a whole window lets every request of that window pass.
		const headroom = 2 // rates vary more than counts
		value := t.mostOffered * r.rateDivisor(t) * headroom / rate.Scale
		burst := t.mostOffered * min(r.Window, 2*DefaultWindow).Seconds() * headroom / rate.Scale
		if r.overrides != nil && !r.overrides.Partial {
			value, burst = max(value, now), max(burst, r.overrides.Number(t.ID, rate.Burst))
		}
		if factor := r.overrides.Number(t.ID, rate.BurstFactor); factor > 0 { // the product then ignores the burst size
			rate.Burst = rate.BurstFactor
			burst = max(factor, math.Round(min(r.Window, 2*DefaultWindow).Seconds()))
		}
		return fmt.Sprintf("set %s: %s and %s: %s %s", setting, settingValue(value), rate.Burst, settingValue(burst),
			r.inOverrides(t.ID))
	case now > 0 && need > 0:
		return fmt.Sprintf("set %s: %s %s", setting, settingValue(max(now*need*headroom, 10)), r.inOverrides(t.ID))
	}
	return "raise or lift " + setting
}

// inOverrides says where the settings of a tenant go.
func (r *Report) inOverrides(tenant string) string {
	if o := r.overrides; o != nil && o.Replaces && o.Tenants[tenant] == nil {
		return "in the overrides of " + tenant + " (a new entry inherits no limits: copy the defaults into it)"
	}
	return "in the overrides of " + tenant
}
