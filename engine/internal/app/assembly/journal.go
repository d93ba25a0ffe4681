package assembly

import (
	"context"
	"crypto/rand"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/internal/admin/journal"
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/frontends"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/engine/internal/app/status"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// openJournal lets the process add to the journal of its cluster. A query-frontend also records and serves the journal.
// The result records a change that the ring pages have made; it is nil without a journal.
func (e *Engine) openJournal(node *status.Node, ownClient func() (*client.Client, error)) func(ringapi.Audit) {
	c, log := e.cfg, e.log.With("part", "journal")
	writers := []string{config.TargetFrontend, config.TargetIngester, config.TargetLiveStore, config.TargetWorker}
	if !c.Clustered() || c.RingAdmin.JournalRetention == 0 || !slices.ContainsFunc(writers, c.Has) {
		return nil
	}
	dir := filepath.Join(c.Storage.Trace.WAL.Path, "~journal")
	store := journal.Open(e.storage.Bucket, dir, c.RingAdmin.JournalRetention, log)
	e.life.Add("uploads of the journal", store.Run)
	node.RecordOperation = store.Record
	if e.frontend != nil {
		choice := &recorderChoice{e: e}
		recorder := &journal.Recorder{Store: store, Fingerprint: e.rings.Fingerprint,
			IsChosen: choice.isChosen, TakesOver: choice.takesOver,
			Read: func(ctx context.Context) (*model.Snapshot, error) {
				own, err := ownClient()
				if err != nil {
					return nil, err
				}
				return own.Snapshot(ctx)
			}}
		node.HasRecorded = recorder.HasRecorded
		e.life.Add("journal", e.rings.AfterJoin(recorder.Run))
		seesAll := func(r *http.Request) bool { return server.ViewerOf(r.Context()).SeesAll() }
		e.routes.Handle("GET "+ringapi.PathJournal, store.Handler(seesAll))
	}
	return func(a ringapi.Audit) {
		op := ringapi.Operation{Nonce: rand.Text(), Action: a.Action, Ring: a.Ring, IDs: []string{a.Subject},
			Act: ringapi.Act{Actor: a.Actor + "@" + a.Remote, Reason: a.Reason}}
		if err := store.Record(op); err != nil {
			log.Warn("a change cannot be added to the journal", "action", a.Action, "err", err)
		}
	}
}

// recorderChoice decides which query-frontend records the journal. Only the recorder's goroutine uses it.
type recorderChoice struct {
	e               *Engine
	hasFoundCluster bool
	// hasYielded is true once this process has left the recording to another one.
	hasYielded bool
}

// isChosen reports whether this query-frontend has the lowest instance ID. A process that has not found its cluster
// would record that all others are gone, so it waits.
func (c *recorderChoice) isChosen(ctx context.Context) bool {
	if c.e.frontends == nil {
		return true
	}
	c.hasFoundCluster = c.hasFoundCluster || !c.e.rings.Isolated()
	others, _ := c.e.frontends.Others(ctx) // a node that does not respond records nothing useful
	yields := slices.ContainsFunc(others, func(f frontends.Frontend) bool {
		return f.KeepsJournal && f.Instance < c.e.cfg.Instance.ID
	})
	c.hasYielded = c.hasYielded || yields
	return c.hasFoundCluster && !yields
}

// takesOver reports whether another process has recorded until now. Either this one has seen that itself, or it has
// just started and finds one that stood in for it. After an outage of all query-frontends, neither is the case.
func (c *recorderChoice) takesOver(ctx context.Context) bool {
	if c.hasYielded || c.e.frontends == nil {
		return c.hasYielded
	}
	others, _ := frontends.CallOthers[ringapi.Node](ctx, c.e.frontends, ringapi.NodeRequest{})
	for _, other := range others {
		if other.HasRecorded {
			return true
		}
	}
	return false
}
