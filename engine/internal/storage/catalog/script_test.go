package catalog

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/internal/testing/script"
)

func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string {
		e := newEnvironment(t)
		return func(args []string) string { return e.do(t, args[0], args[1:]) }
	})
}

// environment is a bucket, a catalog that reads it, and a clock.
type environment struct {
	now time.Time
	b   *catalogtest.Bucket
	c   *Catalog
	log bytes.Buffer
	mu  sync.Mutex
	ops map[string]int
	err error // error of the next operation
}

func newEnvironment(t *testing.T) *environment {
	e := &environment{now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), b: new(catalogtest.Bucket), ops: map[string]int{}}
	e.b.Now = func() time.Time { return e.now }
	e.b.Before = func(op, _ string) error {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.ops[op]++
		err := e.err
		e.err = nil
		return err
	}
	e.restart(t)
	return e
}

func (e *environment) restart(t *testing.T) {
	var err error
	quiet := slog.NewTextHandler(&e.log, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == "time" {
			return slog.Attr{}
		}
		return a
	}})
	e.c, err = Open(e.b, Config{Poll: 30 * time.Second, Now: func() time.Time { return e.now }}, slog.New(quiet), nil)
	if err != nil {
		t.Fatal(err)
	}
}

// idOf returns the block id of a name. nameOf is its inverse.
func idOf(name string) block.ID {
	return uuid.NewSHA1(uuid.NameSpaceOID, []byte(name)).String()
}

func nameOf(id block.ID) string {
	for c := 'a'; c <= 'z'; c++ {
		if idOf(string(c)) == id {
			return string(c)
		}
	}
	return id
}

func named(text string) string {
	for c := 'a'; c <= 'z'; c++ {
		text = strings.ReplaceAll(text, idOf(string(c)), string(c))
	}
	return text
}

func (e *environment) do(t *testing.T, cmd string, args []string) string {
	ctx := t.Context()
	tenantOf := func(i int) string {
		if i < len(args) {
			return args[i]
		}
		return "t"
	}
	switch cmd {
	case "put":
		e.put(t, args)
	case "later":
		d, err := time.ParseDuration(args[0])
		if err != nil {
			t.Fatal(err)
		}
		e.now = e.now.Add(d)
	case "restart":
		e.restart(t)
	case "fail":
		e.err = errors.New("the store is unavailable")
	case "delete":
		return errorText(e.b.Delete(ctx, "t/"+idOf(args[0])+"/"+args[1]))
	case "corrupt":
		return errorText(e.b.Damage(strings.ReplaceAll(args[0], "BLOCK", idOf("a")), func(b []byte) []byte { return b[:len(b)/2] }))
	case "index":
		return errorText(e.index(t, tenantOf(0), args[1:]))
	case "poll":
		return e.count(func() error { return e.c.Refresh(ctx) })
	case "catch-up": // with the blocks from before some time ago
		d, err := time.ParseDuration(args[1])
		if err != nil {
			t.Fatal(err)
		}
		return e.count(func() error { return e.c.CatchUp(ctx, args[0], e.now.Add(-d)) })
	case "ready":
		return errorText(e.c.Ready())
	case "current":
		return errorText(e.c.Current(tenantOf(0)))
	case "blocks":
		var names []string
		for _, m := range e.c.Blocks(tenantOf(0)) {
			names = append(names, nameOf(m.ID))
		}
		return strings.Join(names, " ")
	case "between":
		return e.between(t, args)
	case "tenants":
		return strings.Join(e.c.Tenants(), " ")
	default:
		t.Fatalf("command %s", cmd)
	}
	return ""
}

// errorText returns the text of an error with block names instead of ids.
func errorText(err error) string {
	if err == nil {
		return ""
	}
	return named(err.Error())
}

// put stores a block that has a meta.json and two objects of the right size.
func (e *environment) put(t *testing.T, args []string) {
	m := &block.Meta{Version: block.Version, Tenant: "t", ID: idOf(args[0]), Created: e.now, Start: e.now.Add(-time.Minute), End: e.now,
		Spans: 5, Traces: 1, DataBytes: 20, DataIndex: 10, ResourcesBytes: 7, Groups: []block.Group{{Rows: 5, Traces: 1}},
		Fields: []block.Field{{Scope: "span", Key: "k", Type: "string"}}}
	for _, a := range args[1:] {
		key, value, _ := strings.Cut(a, "=")
		switch key {
		case "tenant":
			m.Tenant = value
		case "replaces":
			for r := range strings.SplitSeq(value, ",") {
				m.Replaces = append(m.Replaces, idOf(r))
			}
		default:
			t.Fatalf("put %s", a)
		}
	}
	raw, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{block.DataName: make([]byte, 20), block.ResourcesName: make([]byte, 7), block.MetaName: raw} {
		if err := e.b.Put(t.Context(), block.Path(m.Tenant, m.ID)+name, bytes.NewReader(data), int64(len(data))); err != nil {
			t.Fatal(err)
		}
	}
}

// index writes the index of a tenant, optionally with an older timestamp.
func (e *environment) index(t *testing.T, tenantID string, ago []string) error {
	held, err := NewScanner(e.b).Scan(t.Context(), tenantID)
	if err != nil {
		return err
	}
	built := e.now
	if len(ago) > 0 {
		d, err := time.ParseDuration(ago[0])
		if err != nil {
			t.Fatal(err)
		}
		built = built.Add(-d)
	}
	return PutIndex(t.Context(), e.b, Index{Tenant: tenantID, Built: built, Blocks: held[tenantID].Visible()})
}

// count returns the operations of a poll and its log.
func (e *environment) count(poll func() error) string {
	clear(e.ops)
	e.log.Reset()
	err := poll()
	var out strings.Builder
	for _, op := range []string{"list", "get", "readat"} {
		if e.ops[op] > 0 {
			fmt.Fprintf(&out, "%s %d, ", op, e.ops[op])
		}
	}
	return strings.TrimSuffix(out.String(), ", ") + "\n" + named(e.log.String()) + errorText(err)
}

func (e *environment) between(t *testing.T, args []string) string {
	at := func(s string) int64 {
		if s == "open" {
			return 0
		}
		d, err := time.ParseDuration(s)
		if err != nil {
			t.Fatal(err)
		}
		return e.now.Add(-d).UnixNano()
	}
	var names []string
	for _, m := range e.c.Overlapping("t", at(args[0]), at(args[1])) {
		names = append(names, nameOf(m.ID))
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}
