package executor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ringctl/ringctl/engine/columnar"
	"github.com/ringctl/ringctl/engine/internal/reads/readplan"
	"github.com/ringctl/ringctl/engine/panics"
	"github.com/ringctl/ringctl/engine/query"
	"github.com/ringctl/ringctl/engine/trace"
)

// DeletionSource is a [BlockOpener] that knows the deleted traces.
type DeletionSource interface {
	// Deleted returns a function that lists the deleted traces which a source may have, ascending. It knows at least the
	// deletions of the version.
	Deleted(ctx context.Context, tenantID, version string) (func(source string) []trace.ID, error)
}

// RunWithoutDeleted is [Run] for a request that may name deletions. A source whose deleted traces cannot be found is left
// out, and the response names it.
func RunWithoutDeleted(ctx context.Context, req *query.Request, sources []columnar.Source, blocks BlockOpener, threads int) (*query.Response, error) {
	if req.Deletions == "" {
		return Run(ctx, req, sources, threads)
	}
	known, ok := blocks.(DeletionSource)
	if !ok {
		return nil, errors.New("the tenant has deleted traces, and this process cannot read their list")
	}
	deleted, err := known.Deleted(ctx, req.Tenant, req.Deletions)
	if err != nil {
		return nil, err
	}
	if req.TraceID != nil {
		has := func(s columnar.Source) bool {
			_, ok := slices.BinarySearchFunc(deleted(s.Name()), *req.TraceID, func(a, b trace.ID) int { return bytes.Compare(a[:], b[:]) })
			return ok
		}
		return Run(ctx, req, slices.DeleteFunc(slices.Clone(sources), has), threads)
	}
	found, errs := make([]columnar.Hidden, len(sources)), make([]error, len(sources))
	_ = parallel(concurrentOpens)(len(sources), func(i int) error { // an error does not stop the others
		found[i], errs[i] = hiddenRows(ctx, sources[i], deleted(sources[i].Name()))
		return nil
	})
	hidden := columnar.Hidden{}
	var readable []columnar.Source
	var missing []string
	for i, source := range sources {
		if errs[i] != nil {
			missing = append(missing, fmt.Sprintf("%s: %v", source.Name(), errs[i]))
			continue
		}
		readable = append(readable, source)
		for segment, rows := range found[i] {
			hidden[segment] = rows
		}
	}
	r, err := Run(columnar.WithHidden(ctx, hidden), req, readable, threads)
	if err == nil {
		r.Missing = append(r.Missing, missing...)
	}
	return r, err
}

// hiddenRows returns an entry for every segment of a source that has one of the traces, and nil for other sources.
func hiddenRows(ctx context.Context, source columnar.Source, ids []trace.ID) (_ columnar.Hidden, err error) {
	defer panics.Recover(&err)
	if len(ids) == 0 {
		return nil, nil
	}
	ctx, end := readplan.Begin(ctx, readplan.All, readplan.ForTraces(source, ids), readplan.EverySegment(source))
	defer end()
	hidden := columnar.Hidden{}
	for _, segment := range source.Segments() {
		rows, err := columnar.RowsOfTraces(ctx, segment, ids)
		if err != nil {
			return nil, err
		}
		if rows != nil {
			hidden[segment] = rows
		}
	}
	if len(hidden) == 0 {
		return nil, nil
	}
	for _, segment := range source.Segments() {
		if hidden[segment] == nil {
			hidden[segment] = columnar.NewBitmap(segment.Info().Rows)
		}
	}
	return hidden, nil
}
