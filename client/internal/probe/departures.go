package probe

import (
	"context"
	"path"

	"github.com/ringctl/ringctl/client/internal/source"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/cluster/kv/etcdkv"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// readDepartures reads which ingesters have left the rings in etcd. If that fails, the facts of a decision say so.
func (r *round) readDepartures(ctx context.Context) {
	if r.RecentData() == 0 { // its ingesters take no data along
		return
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	r.Departures = map[string]model.Departures{}
	r.histories = map[string]ringHistory{}
	for key, store := range r.Stores {
		if store != "etcd" || product.Named("").Ring(key).Ingesters == nil {
			continue
		}
		if h := r.readHistory(ctx, key); !h.Since.IsZero() {
			r.histories[key], r.Departures[key] = h, departuresOf(h)
		}
	}
}

// readHistory continues the history of a ring from the previous round.
func (r *round) readHistory(ctx context.Context, key string) (h ringHistory) {
	server, stored := r.etcdOf(key)
	if server == nil || r.LeaseError != "" && r.LeaseStore == server.String() { // it has just failed
		return h
	}
	_ = server.Use(ctx, func(store kv.Store) (err error) { // h has what was read before an error
		if etcd, ok := store.(*etcdkv.Store); ok {
			read := func(ctx context.Context, revision int64) ([]byte, int64, error) {
				return etcd.GetAt(ctx, stored, revision)
			}
			h, err = r.prober.Last().histories[key].Update(ctx, read, r.prober.Net.Now().Add(-r.RecentData()))
		}
		return err
	})
	return h
}

// etcdOf returns the server of a ring, or nil if it cannot be reached from here, and the key that the ring has there.
func (r *round) etcdOf(key string) (server *transport.KVServer, stored string) {
	switch {
	case r.prober.Server != nil:
		return r.prober.Server, key
	case r.prober.Net.Tunnel != nil:
		return nil, ""
	}
	for _, p := range r.Processes { // a ring page has the default key
		if prefix, ok := p.Config.Ring(key).Value("kvstore.prefix").(string); ok && p.ReadsRings() {
			return source.ConfiguredServer(&r.Probes), prefix + path.Base(key)
		}
	}
	return source.ConfiguredServer(&r.Probes), key
}

func departuresOf(h ringHistory) model.Departures {
	out := model.Departures{Since: h.Since}
	for id, i := range h.Left {
		out.Left = append(out.Left, model.TombstoneOf(id, &i))
	}
	return out
}
