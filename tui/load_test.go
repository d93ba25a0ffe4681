package tui

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/judge/load"
	"github.com/ringctl/ringctl/internal/judge/load/loadtest"
)

func loadedSource(c *loadtest.Cluster) *fake {
	return &fake{about: About{Name: "prod", Load: c.Meter()}, shots: []*model.Snapshot{c.Snapshot()}, hold: true}
}

// TestLoadScreens goes from the busiest instance to its tenants and back.
func TestLoadScreens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := loadtest.New(1)
		c.Add(6, 128, "")
		c.Tenants = []loadtest.Tenant{{ID: "shop", Rate: 9000, Shard: 3}, {ID: "mail", Rate: 900}, {ID: "ci", Refused: 60}}
		c.Silent = []string{"ingester-5"}
		d := drive(loadedSource(c), Options{Theme: "mono", Now: time.Now})
		defer d.end()
		d.wait(7 * time.Second)
		if got := d.plain(); strings.Contains(got, "No action needed") {
			t.Errorf("got\n%s\nwant the problems of the load", got)
		}
		for _, step := range [][2]string{{"9", "tenants"}, {"u", "ring"}, {"u", "instance"}, {"u", "ring"}} {
			d.press(step[0])
			for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 160, Height: 36}} {
				d.Update(size)
				compare(t, filepath.Join("testdata", "golden", fmt.Sprintf("load-%s-%d.txt", step[1], size.Width)), d.plain())
			}
		}
	})
}

func TestScrapesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const instances, seconds = 300, 100
		c := loadtest.New(1)
		c.Add(instances, 1, "")
		src := loadedSource(c)
		var scrapes atomic.Int64
		open := src.about.Load.Open
		src.about.Load.Open = func(ctx context.Context, url string) (io.ReadCloser, error) {
			scrapes.Add(1)
			return open(ctx, url)
		}
		d := drive(src, Options{Now: time.Now})
		defer d.end()
		d.wait(seconds * time.Second)
		if got := scrapes.Load() - 2*instances; got < instances || got > seconds*load.ScrapesPerSecond {
			t.Errorf("got %d scrapes after the first rates, want %d to %d", got, instances, seconds*load.ScrapesPerSecond)
		}
	})
}

// BenchmarkLoad draws 300 ingesters and 2,000 tenants after a key, and after a new report.
func BenchmarkLoad(b *testing.B) {
	src := loadedSource(loadtest.Large(30))
	r, err := src.about.Load.Measure(b.Context(), src.shots[0], time.Second)
	if err != nil {
		b.Fatal(err)
	}
	m := New(b.Context(), Options{Source: src})
	b.Cleanup(m.Close)
	m.Update(tea.WindowSizeMsg{Width: 200, Height: 60})
	m.Update(m.session.timeline.stream.read())
	for _, name := range []string{"ring", "tenants"} {
		m.session.screens.enter(name)
		b.Run(name+"/report", func(b *testing.B) {
			for b.Loop() {
				m.Update(loadMsg{loads: m.session.loads, report: new(*r)})
				m.View()
			}
		})
		b.Run(name+"/key", func(b *testing.B) {
			for b.Loop() {
				m.Update(keyMsg("j"))
				m.View()
			}
		})
	}
}
