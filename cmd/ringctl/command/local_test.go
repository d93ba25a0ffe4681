package command

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/cmd/ringctl/settings"
)

// TestDefaultLabel checks that ringctl finds a cluster without a label, and one with that of tempod, unless a label or
// another product is given.
func TestDefaultLabel(t *testing.T) {
	cases := []struct {
		name, cluster string
		args          []string
		env           map[string]string
		code          int
	}{
		{"default address", "tempod", nil, nil, 0},
		{"default address without a label", "", nil, nil, 0},
		{"other address", "tempod", []string{"--seeds", client.DefaultSeed}, nil, 0},
		{"other address without a label", "", []string{"--seeds", client.DefaultSeed}, nil, 0},
		{"other label", "prod", nil, nil, 3},
		{"flag", "prod", []string{"--label", "prod"}, nil, 0},
		{"variable", "prod", nil, map[string]string{"RINGCTL_LABEL": "prod"}, 0},
		{"empty flag", "tempod", []string{"--label="}, nil, 3},
		{"other product", "tempod", []string{"--product", "mimir"}, nil, 3},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			cluster, err := clienttest.Start(t.Context(), clienttest.Config{Label: c.cluster, Names: []string{"one"}})
			if err != nil {
				t.Fatal(err)
			}
			defer cluster.Close()
			if err := cluster.Put("collectors/ring", clienttest.Ring("ingester", 3, 4, time.Now())); err != nil {
				t.Fatal(err)
			}
			env, out, errs := testEnv(append([]string{"status", "-o", "name"}, c.args...)...)
			home := t.TempDir()
			env.Getenv = func(k string) string {
				if k == "HOME" {
					return home
				}
				return c.env[k]
			}
			env.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
				if addr != client.DefaultSeed && addr != cluster.Addr("one") {
					t.Errorf("dialed %s", addr)
				}
				return new(net.Dialer).DialContext(ctx, "tcp", cluster.Addr("one"))
			}
			if code := Run(t.Context(), env); code != c.code {
				t.Fatalf("exit code %d, want %d: %s", code, c.code, errs)
			}
			if c.code == 0 && out.String() != "ingester\n" {
				t.Errorf("printed %q", out)
			}
			if c.code != 0 && !strings.Contains(errs.String(), "label") {
				t.Errorf("the error does not mention the label: %s", errs)
			}
		})
	}
}

// TestSavedContextsAreSuggested covers a cluster that was saved, but not selected.
func TestSavedContextsAreSuggested(t *testing.T) {
	c := &connection{dirs: settings.Dirs{Config: t.TempDir()}}
	failed := &model.Error{Code: model.CodeNoView, Err: errors.New("refused"), Hint: "check --seeds"}
	if hint := model.HintOf(c.suggestContexts(failed)); hint != failed.Hint {
		t.Errorf("without contexts: %s", hint)
	}
	if err := c.dirs.Save(&settings.File{Contexts: map[string]settings.Context{"prod": {}}}); err != nil {
		t.Fatal(err)
	}
	if hint := model.HintOf(c.suggestContexts(failed)); !strings.Contains(hint, "--context selects a saved cluster: prod") {
		t.Errorf("with one: %s", hint)
	}
	c.seeds = []string{"10.0.0.1:7946"}
	if hint := model.HintOf(c.suggestContexts(failed)); hint != failed.Hint {
		t.Errorf("with --seeds: %s", hint)
	}
}

func TestContextIsNotSavedWithoutHome(t *testing.T) {
	env, _, errs := testEnv("context", "set", "prod", "--read-only")
	const want = "error: write contexts: there is no directory for the contexts file: set HOME or XDG_CONFIG_HOME\n"
	if code := Run(t.Context(), env); code != 2 || errs.String() != want {
		t.Errorf("got exit code %d and %q, want 2 and %q", code, errs, want)
	}
}
