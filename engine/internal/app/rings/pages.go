package rings

import (
	"slices"

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/horizon"
)

// OpenForPages opens the stores of the rings that a query-frontend does not use itself. Its address is the one that
// people have, so it serves their pages too. It does not watch the rings: a page reads its ring when it is requested.
func (r *Rings) OpenForPages() error {
	for _, name := range []string{config.RingDistributor, config.RingIngester, config.RingLiveStore,
		config.RingPartitions, config.RingWorker} {
		s := config.RingNamed(name)
		ownersUnknown := s.Partitions != nil && r.stores[s.Owners] == nil
		if ownersUnknown || slices.Contains(s.KVStore(r.cfg).Stores(), "inmemory") { // no other process could fill it
			continue
		}
		if _, err := r.store(s); err != nil {
			return err
		}
	}
	return nil
}

// Pages configures the admin pages of the rings that were opened.
func (r *Rings) Pages() ringadmin.Config {
	admin := r.cfg.RingAdmin
	pages := ringadmin.Config{Cluster: r.cfg.Memberlist.ClusterLabel, Server: r.cfg.Instance.ID,
		TokenFile: admin.TokenFile, ClientCertificates: admin.ClientCertificates,
		DownscaleWithoutCredential: admin.OpenDownscale, AuditFile: admin.AuditFile,
		QueryHorizon: horizon.Lookback(r.cfg), Downscaler: r.downscaler}
	if r.Cluster != nil {
		pages.Gossip = r.Cluster
	}
	for i := range config.RingTable {
		s := &config.RingTable[i]
		store := r.stores[s.Name]
		switch {
		case store == nil:
		case s.Partitions != nil:
			pages.PartitionRings = append(pages.PartitionRings, ringadmin.PartitionRing{Name: s.Name, Title: s.Title,
				Key: s.StoreKey(r.cfg), Path: s.Path, Store: store, Instances: s.Owners})
		default:
			pages.Rings = append(pages.Rings, ringadmin.Ring{Name: s.Name, Title: s.Title,
				Key: s.StoreKey(r.cfg), Path: s.Path, Store: store, Lookup: s.LookupConfig(r.cfg)})
		}
	}
	return pages
}
