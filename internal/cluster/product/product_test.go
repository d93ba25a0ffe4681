package product_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

func TestDescriptionsAreComplete(t *testing.T) {
	for _, p := range product.All() {
		if got := product.Recognize(func(mark string) bool { return mark == p.Mark }); got != p.Name {
			t.Errorf("%s: its mark is recognized as %q", p.Name, got)
		}
		if p.Title == "" || p.ConfigPage == "" || len(p.HTTPPorts) == 0 {
			t.Errorf("%s: got %+v, want a title, a page and ports", p.Name, p)
		}
		writes, calls := p.Traffic.Writes, p.Traffic.Calls
		for _, s := range []product.Series{writes.All, writes.Failed, calls.All, calls.Failed} {
			for _, pattern := range s.Labels {
				if _, err := regexp.Compile(pattern); err != nil {
					t.Errorf("%s, metric %s: %v", p.Name, s.Metric, err)
				}
			}
		}
		for i := range p.Rings {
			r := &p.Rings[i]
			if p.OwnRing(r.Key) != r || p.OwnRing("other/prefix/"+r.Key) != r {
				t.Errorf("%s: the key %s leads to %+v, want the ring %s", p.Name, r.Key, p.OwnRing(r.Key), r.Name)
			}
			if r.Kind == "" || r.Source == "" {
				t.Errorf("%s, ring %s: got the kind %q and the source %q, want both", p.Name, r.Name, r.Kind, r.Source)
			}
			if r.Partitions != nil && p.OwnRing(r.Partitions.Owners) == nil {
				t.Errorf("%s, ring %s: its owners are in %q, which is no ring of the product", p.Name, r.Name, r.Partitions.Owners)
			}
			if e := r.Exit; (e == nil && r.Storage != nil) || (e != nil && (e.Source == "" ||
				(e.Prepare == "") != (e.Cancel == "") || (e.Shutdown == "") != (e.Finished == nil))) {
				t.Errorf("%s, ring %s: got the exit %+v, want a source, and each request with its end", p.Name, r.Name, e)
			}
			if r.Storage != nil && r.Exit != nil && r.Exit.Evidence.Source == "" {
				t.Errorf("%s, ring %s: got no source for the evidence of its uploads", p.Name, r.Name)
			}
			if r.Ingesters != nil && len(r.Ingesters.Strategies) == 0 {
				t.Errorf("%s, ring %s: got no quorum rule", p.Name, r.Name)
			}
		}
	}
}

func TestDetect(t *testing.T) {
	for keys, want := range map[string]string{
		"":                                   "",
		"ring":                               "",
		"ring unheard-of":                    "",
		"ring querier":                       "",
		"ring compactor":                     "tempo",
		"ring compactor distributor":         "",
		"ring live-store":                    "tempo",
		"ring live-store querier":            "tempod",
		"ring querier ha-tracker/t/c":        "mimir",
		"ring rulers/ring":                   "mimir",
		"ring rulers/ring parquet-converter": "cortex",
		"ring scheduler rulers":              "loki",
		"distributor segment-writer-ring":    "pyroscope",
		"ring scheduler live-store":          "loki tempo",
		"querier block-builder ui ring":      "loki tempod",
	} {
		if got := strings.Join(product.Detect(strings.Fields(keys)), " "); got != want {
			t.Errorf("%q: got %q, want %q", keys, got, want)
		}
	}
}

type settings map[string]any

func (s settings) Value(path string) any { return s[path] }

func TestRecentData(t *testing.T) {
	for _, c := range []struct {
		product string
		configs []product.Config
		want    time.Duration
	}{
		{"tempod", nil, 0},
		{"tempo", nil, 40 * time.Minute},
		{"tempo", []product.Config{settings{"ingester.max_block_duration": "5m", "storage.trace.blocklist_poll": "1m"}},
			7 * time.Minute},
		{"mimir", nil, 12 * time.Hour},
		{"mimir", []product.Config{settings{"querier.query_store_after": "1h"}, settings{"querier.query_store_after": "1d"}},
			24 * time.Hour},
		{"mimir", []product.Config{settings{"querier.query_store_after": "0s", "compactor.cleanup_interval": "1h"}},
			2 * time.Hour},
		{"pyroscope", nil, 4 * time.Hour},
	} {
		if got, _ := product.Named(c.product).Ring("ring").Ingesters.RecentData.In(c.configs...); got != c.want {
			t.Errorf("%s with %v: got %s, want %s", c.product, c.configs, got, c.want)
		}
	}
}

// TestNoOtherCodeNamesAProduct looks for the name of a product as a string in ringctl. The demo and the pictures run
// tempod, loadtest imitates it, and spanlog is its Kafka client, so they may name it.
func TestNoOtherCodeNamesAProduct(t *testing.T) {
	var names []string
	for _, p := range product.All() {
		names = append(names, p.Name, p.Title)
	}
	exempt := regexp.MustCompile(
		`_test\.go$|/(product|demo|pictures|testbin|loadtest|exploretest|spanlog)/|/democommand\.go$`)
	files := token.NewFileSet()
	for _, root := range []string{"client", "cmd/ringctl", "tui", "internal"} {
		err := filepath.WalkDir(filepath.Join("..", "..", "..", root), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(path) != ".go" || exempt.MatchString(filepath.ToSlash(path)) {
				return err
			}
			file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			for node := range ast.Preorder(file) {
				literal, ok := node.(*ast.BasicLit)
				if !ok {
					continue
				}
				if text, _ := strconv.Unquote(literal.Value); slices.Contains(names, text) {
					t.Errorf("%s names %s; add what differs to its description", files.Position(node.Pos()), text)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
