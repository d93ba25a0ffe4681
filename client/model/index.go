package model

import (
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// Tempo's queries do not list the bucket. They read an index of each tenant's blocks, which only compactors and backend
// workers renew. Without these, queries succeed and lack every block that is newer than the index.

// usedIndexAge returns the age of the index on which the queries of a process rely; zero if they rely on none.
func (p *Process) usedIndexAge() time.Duration {
	index := product.Named(p.Product).Index
	if index == nil {
		return 0
	}
	if fallback := p.Config.Duration(index.Fallback); fallback > 0 && p.IndexAge > fallback {
		return 0 // it has listed the bucket instead
	}
	return p.IndexAge
}

// IndexLag bounds how long ago the oldest tenant index was written that queries use; zero if none is known. Queries
// cannot find a block that is younger than that.
func (p *Probes) IndexLag() (lag time.Duration) {
	for _, process := range p.Processes {
		if age := process.usedIndexAge(); age > 0 {
			poll, _ := product.Named(process.Product).Index.Poll.In(process.Config)
			lag = max(lag, age+poll) // the age was measured at its last poll
		}
	}
	return lag
}

// StaleIndex returns the problem of a cluster whose tenant index nothing renews.
func (p *Probes) StaleIndex() (reason Reason, isStale bool) {
	for _, process := range p.Processes {
		age := process.usedIndexAge()
		if age == 0 {
			continue
		}
		if limit, _ := product.Named(process.Product).Index.Stale.In(process.Config); age > limit {
			return Reason{Code: ReasonIndexStale, Verdict: Critical, Instances: []string{process.DisplayName()},
				Text: "new blocks are missed, because the tenant index is older than " + humanize.Duration(limit)}, true
		}
	}
	return Reason{}, false
}
