package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

// metaReaders is the number of small requests that are sent concurrently.
const metaReaders = 16

// concurrently calls f for each item, metaReaders at a time.
func concurrently[T any](items []T, f func(T)) {
	next := make(chan T)
	var wg sync.WaitGroup
	for range min(metaReaders, len(items)) {
		wg.Go(func() {
			for item := range next {
				f(item)
			}
		})
	}
	for _, item := range items {
		next <- item
	}
	close(next)
	wg.Wait()
}

// readNew reads the meta.json objects that have not been read yet.
func (s *Scanner) readNew(ctx context.Context) error {
	return s.readNewOf(ctx, slices.Collect(maps.Keys(s.known)))
}

func (s *Scanner) readNewOf(ctx context.Context, tenants []string) error {
	type job struct {
		tenant string
		id     block.ID
		r      *record
	}
	var jobs []job
	for _, t := range tenants {
		for id, r := range s.known[t] {
			if r.objects[metaObject].Name != "" && r.meta == nil && r.err == nil {
				jobs = append(jobs, job{t, id, r})
			}
		}
	}
	slices.SortFunc(jobs, func(a, b job) int { return cmp.Or(cmp.Compare(a.tenant, b.tenant), cmp.Compare(a.id, b.id)) })
	concurrently(jobs, func(j job) { j.r.read(ctx, s.b, j.tenant, j.id) })
	return ctx.Err()
}

// read reads the meta.json of one block.
func (r *record) read(ctx context.Context, b bucket.Bucket, tenantID string, id block.ID) {
	m, err := block.ReadMeta(ctx, b, tenantID, id)
	if err != nil {
		var damage *block.CorruptError
		var foreign *block.ForeignError
		r.err, r.transient = err, !errors.As(err, &damage) && !errors.As(err, &foreign)
		return
	}
	r.meta = stripDetails(m)
}

// stripDetails removes what only an open block needs.
func stripDetails(m *block.Meta) *block.Meta {
	m.Groups, m.Fields = nil, nil
	m.DataIndexCRC, m.ResourcesCRC, m.ServicesCRC, m.ServicesAt = 0, 0, 0, 0 // random numbers would make the index larger
	return m
}

// check returns what is wrong with a block that has a meta.json.
func (r *record) check() error {
	if r.err != nil {
		return r.err
	}
	for n, want := range []int64{r.meta.DataBytes, r.meta.ResourcesBytes} {
		if r.meta.Format != "" && n > 0 {
			break // Tempo has other objects
		}
		if o := &r.objects[n]; o.Name == "" {
			return fmt.Errorf("%s is missing", objectNames[n])
		} else if o.Size != want {
			return fmt.Errorf("%s has %d bytes, %s says %d", objectNames[n], o.Size, block.MetaName, want)
		}
	}
	return nil
}
