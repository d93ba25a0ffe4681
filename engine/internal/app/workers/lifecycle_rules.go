package assembly

import (
	"context"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/gcs"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
	"github.com/ringctl/ringctl/internal/spans/tenant"
	"github.com/ringctl/ringctl/internal/support/clock"
)

// lifecyclePoll is half of the shortest time of a lifecycle rule.
const lifecyclePoll = 12 * time.Hour

// watchLifecycle warns about rules by which the store removes what tempod keeps. Azure shows its rules only to the
// managers of the account.
func (e *Engine) watchLifecycle(ctx context.Context) error {
	for {
		var rules []bucket.LifecycleRule
		var root string
		var err error
		switch c := &e.cfg.Storage.Trace; c.Backend {
		case "s3":
			root = c.S3.Prefix
			rules, err = s3.LifecycleRules(ctx, c.S3)
		case "gcs":
			root = c.GCS.Prefix
			rules, err = gcs.LifecycleRules(ctx, c.GCS)
		}
		if err != nil && ctx.Err() == nil {
			e.log.Info("cannot check the lifecycle rules of the bucket; make sure that none removes objects of tempod",
				"err", err)
		}
		for _, r := range rules {
			if harm := r.Harm(root, e.longestRetention); harm != "" {
				e.log.Warn("a lifecycle rule of the bucket loses data: "+harm+
					"; remove the rule, because tempod applies the retention itself", "rule", r.Name)
			}
		}
		if clock.Sleep(ctx, lifecyclePoll) != nil {
			return nil
		}
	}
}

// longestRetention returns the longest retention of the tenants whose names start with a text, 0 for no limit.
func (e *Engine) longestRetention(prefix string) (longest time.Duration) {
	for _, id := range append(e.limits.ofOperator().Tenants(), tenant.Wildcard) {
		if id != tenant.Wildcard && !strings.HasPrefix(id, prefix) {
			continue
		}
		rules, _ := e.limits.compaction(id, compactionRules(&e.cfg))
		if rules.Retention <= 0 {
			return 0
		}
		longest = max(longest, rules.Retention)
	}
	return longest
}
