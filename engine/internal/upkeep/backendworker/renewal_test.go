package backendworker

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
)

const manyTenants = 120

// idleTenants are a worker and a reader of many tenants with one block each.
type idleTenants struct {
	t      *testing.T
	now    time.Time
	b      catalogtest.Bucket
	worker *Worker
	reader *catalog.Catalog

	mu           sync.Mutex
	puts, listed int // objects that were written; listings of blocks by the reader
	polling      bool
}

func newIdleTenants(t *testing.T) *idleTenants {
	s := &idleTenants{t: t, now: launch}
	s.b.Now = func() time.Time { return s.now }
	first := s.upload("t0")
	data, resources := s.read(first, block.DataName), s.read(first, block.ResourcesName)
	for i := 1; i < manyTenants; i++ { // copies, because writing a block waits for the disk
		m := *first
		m.Tenant = fmt.Sprint("t", i)
		meta, err := m.Encode()
		s.must(err)
		for _, o := range [][2]string{
			{block.DataName, data}, {block.ResourcesName, resources}, {block.MetaName, string(meta)},
		} {
			name := block.Path(m.Tenant, m.ID) + o[0]
			s.must(catalog.Announcing(&s.b).Put(t.Context(), name, strings.NewReader(o[1]), int64(len(o[1]))))
		}
	}
	s.b.Before = func(op, name string) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		if op == "put" {
			s.puts++
		} else if op == "list" && s.polling && name != catalog.IndexPrefix {
			s.listed++
		}
		return nil
	}
	s.worker, s.reader = s.newWorker(), s.newReader()
	s.pass(time.Minute)
	return s
}

func (s *idleTenants) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *idleTenants) upload(tenantID string) *block.Meta {
	spans := []catalogtest.Span{{Trace: 1, Number: 1}}
	return catalogtest.UploadBlock(s.t, catalog.Announcing(&s.b), tenantID, s.now, s.now, spans)
}

func (s *idleTenants) read(m *block.Meta, name string) string {
	raw, err := bucket.ReadAll(s.t.Context(), &s.b, block.Path(m.Tenant, m.ID)+name, 1<<20)
	s.must(err)
	return string(raw)
}

func (s *idleTenants) newWorker() *Worker {
	w, err := New(Config{Dir: s.t.TempDir(), Announced: true, Now: s.b.Now}, &s.b, ownsAll{}, quiet, nil)
	s.must(err)
	return w
}

func (s *idleTenants) newReader() *catalog.Catalog {
	c, err := catalog.Open(&s.b, catalog.Config{Announced: true, ListEvery: 1000 * time.Hour, Now: s.b.Now}, quiet, nil)
	s.must(err)
	return c
}

// pass lets the worker, if there is one, and the reader run for some time. It counts their requests from zero.
func (s *idleTenants) pass(d time.Duration) {
	s.t.Helper()
	s.puts, s.listed = 0, 0
	for range d / poll {
		s.now = s.now.Add(poll)
		if s.worker != nil {
			s.must(s.worker.Maintain(s.t.Context()))
			s.worker.cost = catalog.ListCost{} // it is on the real clock
		}
		s.polling = true
		s.must(errors.Join(s.reader.Refresh(s.t.Context()), s.reader.Current("t7")))
		s.polling = false
	}
}

func (s *idleTenants) want(blocks int, lists bool) {
	s.t.Helper()
	if got := len(s.reader.Blocks("t7")); got != blocks || s.listed > 0 != lists {
		s.t.Errorf("got %d blocks and %d listings, want %d blocks and listings %v", got, s.listed, blocks, lists)
	}
}

func (s *idleTenants) renewals() []string {
	return slices.DeleteFunc(s.b.Names(), func(name string) bool { return !strings.Contains(name, "~renewal~") })
}

func TestIdleTenantsShareOneWrite(t *testing.T) {
	s := newIdleTenants(t)
	s.pass(70 * time.Minute)
	s.want(1, false)
	if s.puts > 35 {
		t.Errorf("got %d writes in 70 minutes, want only a renewal in every two", s.puts)
	}
	s.reader = s.newReader()
	s.pass(poll) // a new reader lists once
	s.upload("t7")
	s.pass(2 * poll)
	s.want(2, false)
}

func TestReadersListOnceRenewalsEnd(t *testing.T) {
	s := newIdleTenants(t)
	s.pass(6 * time.Minute)
	s.worker = nil
	s.upload("t7")
	s.pass(6 * time.Minute)
	s.want(2, true)

	s.worker = s.newWorker()
	s.pass(70 * time.Minute)
	s.want(2, false)
	if got := s.renewals(); len(got) != 1 {
		t.Errorf("got the renewals %v, want only that of the running worker", got)
	}
}

func TestRenewalCoversOnlyTheSameIndex(t *testing.T) {
	s := newIdleTenants(t)
	s.must(s.newWorker().Maintain(t.Context())) // thinks for a moment that it owns all tenants
	s.pass(10 * time.Minute)
	s.want(1, false)

	worker := s.worker
	s.worker = nil
	s.must(catalog.PutIndex(t.Context(), &s.b, catalog.Index{Tenant: "t7", Built: s.now, Blocks: nil}))
	for range 6 { // the worker has not noticed yet
		digests := map[string]string{}
		for id, tenant := range worker.owned {
			digests[id] = tenant.index.digest
		}
		s.must(catalog.RenewIndexes(t.Context(), &s.b, worker.id, s.now, digests))
		s.pass(time.Minute)
	}
	s.want(1, true)
	s.worker = worker
	s.pass(6 * time.Minute)
	s.pass(poll)
	s.want(1, false)
}

func TestUnchangedIndexIsRepaired(t *testing.T) {
	s := newIdleTenants(t)
	s.pass(6 * time.Minute)
	s.must(s.b.Delete(t.Context(), catalog.IndexName("t7")))
	s.must(s.b.Damage(catalog.IndexName("t8"), func(raw []byte) []byte { return make([]byte, len(raw)) }))
	for i, wait := range []time.Duration{6 * time.Minute, rereadAfter} { // only the loss shows in a listing
		s.pass(wait)
		_, err := catalog.ReadIndex(t.Context(), &s.b, fmt.Sprint("t", 7+i))
		s.must(err)
	}
}

func TestDamagedRenewalIsIgnored(t *testing.T) {
	s := newIdleTenants(t)
	s.pass(6 * time.Minute)
	s.must(s.b.Damage(s.renewals()[0], func(raw []byte) []byte {
		return []byte(strings.Replace(string(raw), `:`, `: `, 1)) // only the checksum tells
	}))
	s.worker = nil
	s.pass(poll)
	s.want(1, true)
}

// A reader of an earlier release lists the blocks of a tenant whose index is old, and would find the expired ones.
func TestIndexIsNewWhenItsExpiredBlocksAreRemoved(t *testing.T) {
	s := newIdleTenants(t)
	s.worker.cfg.Compaction = compactor.Config{Retention: time.Minute, Delay: 20 * time.Minute}
	for minutes := 0; slices.ContainsFunc(s.b.Names(), func(name string) bool { return name[:3] == "t7/" }); minutes++ {
		x, err := catalog.ReadIndex(t.Context(), &s.b, "t7")
		s.must(err)
		if age := s.now.Sub(x.Built); minutes > 30 || (minutes >= 18 && age > catalog.StaleAfter(poll)) {
			t.Fatalf("after %d minutes the index is %s old, want a new one and then the removal", minutes, age)
		}
		s.pass(time.Minute)
	}
}
