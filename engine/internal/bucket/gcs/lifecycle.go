package gcs

import (
	"context"
	"fmt"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// LifecycleRules returns the rules that delete current objects by their age.
func LifecycleRules(ctx context.Context, c Config) ([]bucket.LifecycleRule, error) {
	a, err := newAPI(ctx, &c)
	if err != nil {
		return nil, err
	}
	var described struct {
		Lifecycle struct {
			Rule []struct {
				Action    struct{ Type string }
				Condition struct {
					Age                          *int
					IsLive                       *bool
					NumNewerVersions             int
					MatchesPrefix, MatchesSuffix []string
				}
			}
		}
	}
	if err := a.get(ctx, a.host+strings.TrimSuffix(a.objects, "/o")+"?fields=lifecycle", &described); err != nil {
		return nil, fmt.Errorf("read the lifecycle rules of bucket %q: %w", c.Bucket, err)
	}
	var rules []bucket.LifecycleRule
	for i, r := range described.Lifecycle.Rule {
		when := r.Condition
		onlyOldVersions := when.NumNewerVersions > 0 || (when.IsLive != nil && !*when.IsLive)
		if r.Action.Type != "Delete" || when.Age == nil || onlyOldVersions {
			continue
		}
		for _, prefix := range orAny(when.MatchesPrefix) {
			for _, suffix := range orAny(when.MatchesSuffix) {
				rules = append(rules, bucket.LifecycleRule{Name: fmt.Sprint(i + 1), Days: *when.Age, Prefix: prefix,
					Suffix: suffix})
			}
		}
	}
	return rules, nil
}

func orAny(matches []string) []string {
	if len(matches) == 0 {
		return []string{""}
	}
	return matches
}
