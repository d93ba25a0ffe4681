package preflight

import (
	"log/slog"

	"github.com/ringctl/ringctl/engine/internal/app/config"
)

// WarnExcludedZones warns on a distributor that excluded_zones takes effect only when the ingesters have it.
func WarnExcludedZones(cfg *config.Config, log *slog.Logger) {
	zones := config.ExcludedZones(cfg)
	if len(zones) > 0 && !cfg.Has(config.TargetIngester) && cfg.Has(config.TargetDistributor) {
		log.Warn("excluded_zones takes effect when the ingesters of these zones run with it; see: ringctl doctor",
			"zones", zones)
	}
}
