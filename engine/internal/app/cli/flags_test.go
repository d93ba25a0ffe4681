package cli

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestEnvAndFlagsWinOverTheFile(t *testing.T) {
	env := map[string]string{"TEMPOD_SERVER_HTTP_LISTEN_PORT": "3300", "TEMPOD_INSTANCE_ID": "from-env"}
	look := func(k string) (string, bool) { v, ok := env[k]; return v, ok }
	o, err := parseArgs([]string{"--instance.id", "from-flag", "--memberlist.join", "a:1,b:2", "--memberlist.join", "c:3"}, look, &strings.Builder{})
	if err != nil {
		t.Fatal(err)
	}
	if o.config.Server.HTTPPort != 3300 || o.config.Instance.ID != "from-flag" || len(o.config.Memberlist.JoinMembers) != 3 {
		t.Errorf("config = %s", o.config.String())
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestListsReplaceEarlierSources(t *testing.T) {
	file := t.TempDir() + "/tempod.yaml"
	write(t, file, "memberlist: {join_members: [old-1, old-2]}\n")
	const variable = "TEMPOD_MEMBERLIST_JOIN"
	for _, tt := range []struct {
		name string
		env  map[string]string
		args []string
		want []string
	}{
		{"file", nil, nil, []string{"old-1", "old-2"}},
		{"variable", map[string]string{variable: "env-1,env-2"}, nil, []string{"env-1", "env-2"}},
		{"flag", map[string]string{variable: "env-1"}, []string{"--memberlist.join", "a,b", "--memberlist.join", "c"}, []string{"a", "b", "c"}},
		{"empty flag", nil, []string{"--memberlist.join="}, nil},
	} {
		env := func(k string) (string, bool) { v, ok := tt.env[k]; return v, ok }
		o, err := parseArgs(append([]string{"--config.file", file}, tt.args...), env, &strings.Builder{})
		if err != nil {
			t.Fatal(err)
		}
		if got := o.config.Memberlist.JoinMembers; !slices.Equal(got, tt.want) {
			t.Errorf("%s: join_members = %q, want %q", tt.name, got, tt.want)
		}
	}
}

func noVariables(string) (string, bool) { return "", false }

func TestDurationFlagsTakeDays(t *testing.T) {
	env := func(name string) (string, bool) { return "1w", name == "TEMPOD_SHUTDOWN_DELAY" }
	o, err := parseArgs([]string{"backup", "--wait", "1.5d", "--shutdown.handover-timeout", "1y"}, env, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	const day = 24 * time.Hour
	got := []time.Duration{o.config.ShutdownWait, o.backup.wait, o.config.HandoverTimeout}
	if want := []time.Duration{7 * day, 36 * time.Hour, 365 * day}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFlagsWithoutEffectAreRefused(t *testing.T) {
	for args, name := range map[string]string{
		"--health --server.http-listen-port 3300":              "--server.http-listen-port",
		"--health.url http://localhost:3300/ready":             "--health.url",
		"--config.expand-env":                                  "--config.expand-env",
		"--config.file a --config.migrate --config.expand-env": "--config.expand-env",
		"backup --to a --bucket-only --wait 1m":                "--wait",
		"restore --from a --wait 1m":                           "--wait",
	} {
		_, err := parseArgs(strings.Fields(args), noVariables, io.Discard)
		if err == nil || !strings.HasPrefix(err.Error(), name+" has no effect") {
			t.Errorf("%s: got %v, want an error for %s", args, err, name)
		}
	}
	env := func(name string) (string, bool) { return "a.yaml", name == "TEMPOD_CONFIG_FILE" }
	if _, err := parseArgs([]string{"--health"}, env, io.Discard); err != nil {
		t.Errorf("a variable of the server fails its health check: %v", err)
	}
}
