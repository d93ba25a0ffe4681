package command

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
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
	home := t.TempDir()
	run := func(args ...string) string {
		env, _, errs := testEnv(args...)
		env.Getenv = func(name string) string { return map[string]string{"HOME": home}[name] }
		env.Dial = func(context.Context, string) (net.Conn, error) { return nil, errors.New("no network") }
		Run(t.Context(), env)
		return errs.String()
	}
	const hint = "--context selects a saved cluster"
	if got := run("status"); strings.Contains(got, hint) {
		t.Errorf("without contexts: %s", got)
	}
	writeFile(t, filepath.Join(home, ".config/ringctl/config.yaml"), "contexts: {prod: {}}")
	if got := run("status"); !strings.Contains(got, hint+": prod") {
		t.Errorf("with one: %s", got)
	}
	if got := run("status", "--seeds", "127.0.0.1:1"); strings.Contains(got, hint) {
		t.Errorf("with --seeds: %s", got)
	}
}

func TestContextIsNotSavedWithoutHome(t *testing.T) {
	env, _, errs := testEnv("context", "set", "prod", "--read-only")
	const want = "error: write contexts: there is no directory for the contexts file: set HOME or XDG_CONFIG_HOME\n"
	if code := Run(t.Context(), env); code != 2 || errs.String() != want {
		t.Errorf("got exit code %d and %q, want 2 and %q", code, errs, want)
	}
}
