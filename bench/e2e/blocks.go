//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
)

// blocks describes the current blocks of the bucket.
type blocks struct {
	visible, fresh int
	spans, bytes   int64
	largest        string // directory of the largest block
	most           int64
	metas          []meta       // of the visible blocks, by id
	columns        []columnSize // of the largest block
}

type columnSize struct {
	name  string
	bytes int64
}

// meta contains the fields of meta.json that are used here.
type meta struct {
	Tenant, ID string
	Start, End time.Time
	Created    time.Time
	Groups     []struct {
		First string `json:"min_trace_id"`
		Last  string `json:"max_trace_id"`
	} `json:"row_groups"`
	Spans          int64
	Level          int
	DataBytes      int64 `json:"data_bytes"`
	ResourcesBytes int64 `json:"resources_bytes"`
	Replaces       []string
}

func (s *server) blocks() (out blocks, err error) {
	files, err := filepath.Glob(filepath.Join(s.data, "*", "*", "meta.json"))
	if err != nil {
		return out, err
	}
	all := map[string]meta{}
	gone := map[string]bool{}
	for _, f := range files {
		raw, err := os.ReadFile(f)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var m meta
		if err == nil {
			err = json.Unmarshal(raw, &m)
		}
		if err != nil {
			return out, fmt.Errorf("%s: %w", f, err)
		}
		all[filepath.Dir(f)] = m
		for _, id := range m.Replaces {
			gone[id] = true
		}
	}
	for dir, m := range all {
		if gone[m.ID] {
			continue
		}
		out.visible++
		out.metas = append(out.metas, m)
		out.spans += m.Spans
		out.bytes += m.DataBytes + m.ResourcesBytes
		if m.Level == 0 {
			out.fresh++
		}
		if m.Spans > out.most {
			out.most, out.largest = m.Spans, dir
		}
	}
	slices.SortFunc(out.metas, func(a, b meta) int { return cmp.Compare(a.ID, b.ID) })
	return out, nil
}

const (
	calm  = 3 * time.Second        // how long the server must be idle
	quiet = 200 * time.Millisecond // CPU time that counts as idle
)

// settled waits until all spans are in blocks, no two blocks wait for a merge, and the server is idle.
func (s *server) settled(ctx context.Context, spans int64) (out blocks, err error) {
	since, used := time.Now(), time.Duration(0)
	err = s.await(ctx, "merged blocks", func() (bool, error) {
		cpu, err := s.cpu()
		if err != nil {
			return false, err
		}
		if out, err = s.blocks(); err != nil {
			return false, err
		}
		if out.spans != spans || out.fresh > 1 || cpu-used > quiet {
			since, used = time.Now(), cpu
			return false, nil
		}
		return time.Since(since) > calm, nil
	})
	if err == nil {
		out.columns, err = columns(out.largest)
	}
	return out, err
}

const columnsShown = 20

// columns lists the stored sizes of the columns of a block, largest first.
func columns(dir string) ([]columnSize, error) {
	raw, err := os.ReadFile(filepath.Join(dir, "data.parquet"))
	if err != nil {
		return nil, err
	}
	f, err := parquet.OpenFile(bytes.NewReader(raw), int64(len(raw)), parquet.SkipPageIndex(true))
	if err != nil {
		return nil, err
	}
	paths := f.Schema().Columns()
	out := make([]columnSize, len(paths))
	rest := columnSize{"metadata and bloom filters", int64(len(raw))}
	for i, path := range paths {
		out[i].name = strings.ReplaceAll(strings.Join(path, "."), ".list.element", "")
		for _, group := range f.Metadata().RowGroups {
			out[i].bytes += group.Columns[i].MetaData.TotalCompressedSize
		}
		rest.bytes -= out[i].bytes
	}
	out = append(out, rest)
	slices.SortFunc(out, func(a, b columnSize) int { return cmp.Or(cmp.Compare(b.bytes, a.bytes), cmp.Compare(a.name, b.name)) })
	if len(out) > columnsShown {
		others := columnSize{name: fmt.Sprintf("%d others", len(out)-columnsShown)}
		for _, c := range out[columnsShown:] {
			others.bytes += c.bytes
		}
		out = append(out[:columnsShown], others)
	}
	return out, nil
}
