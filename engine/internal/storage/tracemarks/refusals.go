package tracemarks

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// A refusal is an object that says that a limit has refused spans of a trace. It lies outside the WAL and the blocks,
// so no upload or merge can lose it, and it adds no span to any count.
//
// A tenant can have very many refusals, so they are not polled. The poll finds one flag for the tenant instead, and
// only the queries of such a tenant look for refusals. The flag is rewritten before each refusal, so it is never much
// older than the newest one, and they can expire together.
const (
	// RefusedPrefix precedes "<tenant>/<trace id>" in the name of a refusal.
	RefusedPrefix = "~refused/"

	kindRefused = "refused" // the flag; id: refusedID
	refusedID   = "traces"

	// concurrentRefusals is the number of refusals that are written or looked for at once.
	concurrentRefusals = 32
)

func refusalName(tenantID string, id trace.ID) string {
	return RefusedPrefix + tenantID + "/" + id.String()
}

// IsRefusal reports whether an object is a refusal, or the flag of a tenant that has some.
func IsRefusal(name string) bool {
	_, kind, _, _ := parseName(name)
	return strings.HasPrefix(name, RefusedPrefix) || (strings.HasPrefix(name, prefix) && kind == kindRefused)
}

// HasRefusals reports whether a limit has refused spans of the tenant within its retention.
func (m *Marks) HasRefusals() bool { return !m.lastRefusal.IsZero() }

// Refuse records that a limit has refused spans of some traces.
func (s *Store) Refuse(ctx context.Context, tenantID string, ids []trace.ID) error {
	if err := writeJSON(ctx, s.b, objectName(tenantID, kindRefused, refusedID), struct{}{}); err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentRefusals)
	for _, id := range ids {
		group.Go(func() error { return writeJSON(ctx, s.b, refusalName(tenantID, id), struct{}{}) })
	}
	return group.Wait()
}

// Refused returns those of some traces of which a limit has refused spans.
func (s *Store) Refused(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error) {
	refused := slices.Clone(ids)
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentRefusals)
	for i, id := range ids {
		group.Go(func() error {
			_, err := s.b.Stat(ctx, refusalName(tenantID, id))
			if errors.Is(err, bucket.ErrNotFound) {
				refused[i] = trace.ID{} // no trace has the zero ID
				return nil
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(refused, func(id trace.ID) bool { return id == trace.ID{} }), nil
}

// FirstRefused is [Store.Refused] for a tenant without a flag at the last poll. That is the usual case even with a
// limit, so it takes one request, and waits only briefly. If the bucket does not respond, the last poll stands.
func (s *Store) FirstRefused(ctx context.Context, tenantID string, ids []trace.ID) ([]trace.ID, error) {
	brief, cancel := context.WithTimeout(ctx, refusalWait/2)
	defer cancel()
	if _, err := s.b.Stat(brief, objectName(tenantID, kindRefused, refusedID)); err != nil {
		return nil, ctx.Err()
	}
	return s.Refused(ctx, tenantID, ids)
}

// ExpireRefusals removes the refusals from before a time, except those of pinned traces. The flag goes with the last.
func (s *Store) ExpireRefusals(ctx context.Context, tenantID string, m *Marks, before time.Time) error {
	var names []string
	kept := 0
	err := s.b.List(ctx, RefusedPrefix+tenantID+"/", func(o bucket.Object) error {
		if id, err := trace.ParseID(path.Base(o.Name)); err == nil && o.Modified.Before(before) && !m.IsPinned(id) {
			names = append(names, o.Name)
		} else {
			kept++
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("list refusals: %w", err)
	}
	if err := s.remove(ctx, names...); err != nil || kept > 0 {
		return err
	}
	flag, err := s.b.Stat(ctx, objectName(tenantID, kindRefused, refusedID)) // it may be newer than the marks
	if err != nil || !flag.Modified.Before(before) {
		return unlessRemoved(err)
	}
	return s.remove(ctx, flag.Name)
}
