package tempoconfig

import (
	"fmt"
	"math"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/internal/support/yamltree"
)

// retentionKeys are the places for the retention of all tenants. Which of them Tempo applies depends on its version
// and on the components that run.
var retentionKeys = []string{
	"backend_worker.compaction.block_retention",
	"compactor.compaction.block_retention",
	"backend_scheduler.provider.compaction.compaction.block_retention",
}

// keepLongestRetention gives all of these places the longest of their values, and warns about each that it changes.
func keepLongestRetention(root *yaml.Node) (warnings []string) {
	type place struct {
		key    string
		value  *yaml.Node
		period time.Duration
	}
	var places []place
	var longest place
	for _, key := range retentionKeys {
		value := yamltree.Get(root, strings.Split(key, ".")...)
		if value == nil {
			continue
		}
		period, err := humanize.ParseDuration(value.Value)
		if err != nil {
			continue // decoding reports it
		}
		if period == 0 {
			period = math.MaxInt64
		}
		places = append(places, place{key, value, period})
		if period > longest.period {
			longest = places[len(places)-1]
		}
	}
	for _, p := range places {
		if p.period < longest.period {
			warnings = append(warnings, fmt.Sprintf("line %d: %s has no effect%sthe longer %s applies, from line %d",
				p.value.Line, p.key, unlike, longest.key, longest.value.Line))
			p.value.Value, p.value.Tag = longest.value.Value, longest.value.Tag
		}
	}
	return warnings
}
