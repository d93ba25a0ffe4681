package backendworker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog"
	"github.com/ringctl/ringctl/engine/internal/storage/catalog/catalogtest"
	"github.com/ringctl/ringctl/engine/internal/upkeep/compactor"
	"github.com/ringctl/ringctl/internal/testing/script"
)

func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(t *testing.T) func([]string) string { return newEnvironment(t).run })
}

// environment is a bucket with named workers and a reader.
type environment struct {
	t       *testing.T
	b       *catalogtest.Bucket
	now     time.Time
	names   map[block.ID]string
	merged  int
	spans   int
	workers map[string]*Worker
	owns    map[string]bool // worker name to whether it owns all jobs
	rules   compactor.Config
	reader  *catalog.Catalog
	log     bytes.Buffer
	failing string // operation that fails
}

// owner owns all jobs or none.
type owner struct {
	s    *environment
	name string
}

func (o owner) Owns(uint32) bool { return o.s.owns[o.name] }

func newEnvironment(t *testing.T) *environment {
	e := &environment{t: t, b: new(catalogtest.Bucket), now: launch, names: map[block.ID]string{}, workers: map[string]*Worker{}, owns: map[string]bool{},
		rules: compactor.Config{Retention: 24 * time.Hour, Delay: 10 * time.Minute, Abandon: 2 * time.Hour}}
	e.b.Now = func() time.Time { return e.now }
	e.b.Before = func(op, name string) error {
		if e.failing != "" && e.failing == op {
			return errors.New("the store is unavailable")
		}
		return nil
	}
	var err error
	e.reader, err = catalog.Open(e.b, catalog.Config{Poll: poll, Now: e.b.Now}, quiet, nil)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// run runs a command and returns its log and output.
func (e *environment) run(args []string) string {
	e.log.Reset()
	result := e.do(args[0], args[1:])
	return e.name(e.log.String() + result)
}

var (
	anID    = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f-]{21}`)
	anyTime = regexp.MustCompile(`took=\S+|bytes=\d+`)
)

// name replaces block ids by names. Merged blocks are numbered in order of appearance.
func (e *environment) name(text string) string {
	text = anID.ReplaceAllStringFunc(text, func(id string) string {
		if e.names[id] == "" {
			e.merged++
			e.names[id] = fmt.Sprintf("merged%d", e.merged)
		}
		return e.names[id]
	})
	return anyTime.ReplaceAllStringFunc(text, func(m string) string { return m[:strings.IndexByte(m, '=')+1] + "…" })
}

func (e *environment) idOf(name string) block.ID {
	for id, n := range e.names {
		if n == name {
			return id
		}
	}
	e.t.Fatalf("no block %s", name)
	return ""
}

func (e *environment) worker(name string) *Worker {
	if w := e.workers[name]; w != nil {
		return w
	}
	logger := slog.New(slog.NewTextHandler(&e.log, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == "time" {
			return slog.Attr{}
		}
		return a
	}}))
	w, err := New(Config{Dir: filepath.Join(e.t.TempDir(), name), Poll: 5 * time.Second, Stale: time.Minute, Now: e.b.Now, Compaction: e.rules,
		Tenant: func(tenantID string, c compactor.Config) (compactor.Config, bool) { return c, tenantID != "raw" }},
		e.b, owner{e, name}, logger, nil)
	if err == nil {
		err = w.clearScratch()
	}
	if err != nil {
		e.t.Fatal(err)
	}
	e.workers[name], e.owns[name] = w, true
	return w
}

func (e *environment) do(cmd string, args []string) string {
	ctx := e.t.Context()
	switch cmd {
	case "upload":
		e.upload(args)
	case "later":
		d, err := time.ParseDuration(args[0])
		if err != nil {
			e.t.Fatal(err)
		}
		e.now = e.now.Add(d)
	case "fail":
		e.failing = ""
		if args[0] != "nothing" {
			e.failing = args[0]
		}
	case "maintain":
		if err := e.worker(args[0]).Maintain(ctx); err != nil {
			return err.Error()
		}
	case "merge":
		if !e.worker(args[0]).MergeOne(ctx) {
			return "nothing to merge"
		}
	case "start":
		return e.start(ctx, args[0])
	case "finish":
		return e.finish(ctx, args[0])
	case "disown":
		e.owns[args[0]] = false
	case "corrupt-columns":
		name := block.Path("t", e.idOf(args[0])) + args[1]
		if err := e.b.Damage(name, func(b []byte) []byte { return append(make([]byte, len(b)/2), b[len(b)/2:len(b)-8]...) }); err != nil {
			return err.Error()
		}
	case "flip-bit": // in the first page
		name := block.Path("t", e.idOf(args[0])) + args[1]
		if err := e.b.Damage(name, func(b []byte) []byte { b[40] ^= 1; return b }); err != nil {
			return err.Error()
		}
	case "corrupt":
		name := block.Path("t", e.idOf(args[0])) + args[1]
		if err := e.b.Damage(name, func(b []byte) []byte { return make([]byte, len(b)) }); err != nil {
			return err.Error()
		}
	case "put":
		if err := e.b.Put(ctx, block.Path("t", e.idOf(args[0]))+args[1], strings.NewReader("x"), 1); err != nil {
			return err.Error()
		}
	case "delete":
		if err := e.b.Delete(ctx, block.Path("t", e.idOf(args[0]))+args[1]); err != nil {
			return err.Error()
		}
	case "bucket":
		return e.objects()
	case "read":
		return e.read(ctx)
	default:
		e.t.Fatalf("command %s", cmd)
	}
	return ""
}

// upload NAME [spans=FIRST-LAST] [tenant=T] uploads a block whose spans have just ended.
func (e *environment) upload(args []string) {
	tenantID, first, last := "t", e.spans+1, e.spans+4
	for _, a := range args[1:] {
		if v, ok := strings.CutPrefix(a, "tenant="); ok {
			tenantID = v
		} else if _, err := fmt.Sscanf(a, "spans=%d-%d", &first, &last); err != nil {
			e.t.Fatal(a, err)
		}
	}
	e.spans = max(e.spans, last)
	var list []catalogtest.Span
	for n := first; n <= last; n++ {
		list = append(list, catalogtest.Span{Trace: 1 + n/2, Number: n})
	}
	m := catalogtest.UploadBlock(e.t, e.b, tenantID, e.now.Add(-time.Second), e.now, list)
	e.names[m.ID] = args[0]
}

// start runs a merge but not its upload, like a worker that pauses in between.
func (e *environment) start(ctx context.Context, name string) string {
	w := e.worker(name)
	job, ok := w.next()
	if !ok {
		return "nothing to merge"
	}
	dir := filepath.Join(w.cfg.Dir, "paused")
	m, err := compactor.Merge(ctx, e.b, job.Tenant, job, dir)
	if err != nil {
		return err.Error()
	}
	e.names[m.ID] = "late"
	return job.String()
}

// finish uploads the result of start.
func (e *environment) finish(ctx context.Context, name string) string {
	w := e.worker(name)
	dir := filepath.Join(w.cfg.Dir, "paused", "t", e.idOf("late"))
	raw, err := os.ReadFile(filepath.Join(dir, block.MetaName))
	if err != nil {
		e.t.Fatal(err)
	}
	m, err := block.ParseMeta(raw)
	if err != nil {
		e.t.Fatal(err)
	}
	if err := compactor.Publish(ctx, e.b, dir, m, e.now); err != nil {
		return err.Error()
	}
	return ""
}

// objects returns the folders of the bucket.
func (e *environment) objects() string {
	count := map[string]int{}
	for _, name := range e.b.Names() {
		folder, _ := filepath.Split(name)
		if strings.HasPrefix(name, catalog.IndexPrefix) {
			folder = name
		}
		if strings.HasPrefix(name, catalog.RenewalName("")) {
			folder = catalog.RenewalName("") // without the random ID
		}
		count[e.name(folder)]++
	}
	var out []string
	for _, name := range slices.Sorted(maps.Keys(count)) {
		if count[name] == 3 || strings.HasPrefix(name, "~") {
			out = append(out, strings.TrimSuffix(name, "/"))
		} else {
			out = append(out, fmt.Sprintf("%s (%d objects)", strings.TrimSuffix(name, "/"), count[name]))
		}
	}
	return strings.Join(out, "\n")
}

// read polls and returns the blocks and spans that readers see.
func (e *environment) read(ctx context.Context) string {
	if err := e.reader.Refresh(ctx); err != nil {
		return err.Error()
	}
	var out strings.Builder
	traces := make([]int, e.spans/2+1)
	for i := range traces {
		traces[i] = 1 + i
	}
	for _, t := range e.reader.Tenants() {
		var names []string
		for _, m := range e.reader.Blocks(t) {
			names = append(names, e.name(m.ID))
		}
		spans, err := catalogtest.Read(ctx, e.reader, t, e.reader.Blocks(t), traces)
		fmt.Fprintf(&out, "%s: %s: %s", t, strings.Join(names, " "), ranges(spans))
		if err != nil {
			fmt.Fprintf(&out, " %v", err)
		}
		fmt.Fprintln(&out)
	}
	return out.String()
}

// ranges formats sorted numbers as 1-4 5x2 7.
func ranges(list []int) string {
	var out []string
	for i := 0; i < len(list); {
		k := i
		for k+1 < len(list) && list[k+1] == list[k] {
			k++
		}
		if n := k - i + 1; n > 1 {
			out = append(out, fmt.Sprintf("%dx%d", list[i], n))
			i = k + 1
			continue
		}
		first := list[i]
		for i+1 < len(list) && list[i+1] == list[i]+1 && (i+2 >= len(list) || list[i+2] != list[i+1]) {
			i++
		}
		if list[i] == first {
			out = append(out, fmt.Sprint(first))
		} else {
			out = append(out, fmt.Sprintf("%d-%d", first, list[i]))
		}
		i++
	}
	return strings.Join(out, " ")
}
