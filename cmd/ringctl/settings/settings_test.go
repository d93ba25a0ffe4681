package settings_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/settings"
	"github.com/ringctl/ringctl/internal/support/security"
)

func dirs(t *testing.T) settings.Dirs {
	t.Helper()
	home := t.TempDir()
	return settings.FindDirs(func(k string) string {
		if k == "HOME" {
			return home
		}
		return ""
	})
}

func TestFindDirs(t *testing.T) {
	cases := []struct {
		env           map[string]string
		config, state string
	}{
		{map[string]string{"HOME": "/h"}, "/h/.config/ringctl", "/h/.local/state/ringctl"},
		{map[string]string{"HOME": "/h", "XDG_CONFIG_HOME": "/c", "XDG_STATE_HOME": "/s"}, "/c/ringctl", "/s/ringctl"},
		{map[string]string{"HOME": "/h", "XDG_CONFIG_HOME": "relative"}, "/h/.config/ringctl", "/h/.local/state/ringctl"},
		{map[string]string{"USERPROFILE": "/u"}, "/u/.config/ringctl", "/u/.local/state/ringctl"},
		{map[string]string{"XDG_STATE_HOME": "/s"}, "", "/s/ringctl"},
	}
	for _, c := range cases {
		d := settings.FindDirs(func(k string) string { return c.env[k] })
		if d.Config != c.config || d.State != c.state {
			t.Errorf("%v: %+v", c.env, d)
		}
	}
}

// TestWithoutHome checks that the current directory never stands in for a missing home directory.
func TestWithoutHome(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("config.yaml", []byte("current: other"), 0o600); err != nil {
		t.Fatal(err)
	}
	d := settings.FindDirs(func(string) string { return "" })
	f, err := d.Load()
	if err != nil || f.Current != "" {
		t.Fatalf("Load: got %+v, %v; want an empty file", f, err)
	}
	for name, err := range map[string]error{
		"Save": d.Save(f), "Audit": d.Audit(settings.Entry{}), "SetMark": d.SetMark("drain", time.Now()),
	} {
		if err == nil || !strings.Contains(err.Error(), "set HOME or XDG_") {
			t.Errorf("%s: got %v, want an error that names the variables", name, err)
		}
	}
	if files, err := os.ReadDir("."); err != nil || len(files) != 1 {
		t.Errorf("the current directory has %v, %v; want only config.yaml", files, err)
	}
}

func TestContextsSurvive(t *testing.T) {
	d := dirs(t)
	f, err := d.Load()
	if err != nil || len(f.Contexts) != 0 {
		t.Fatalf("a missing file: %+v, %v", f, err)
	}
	yes := true
	f.Current = "prod"
	f.Contexts["prod"] = settings.Context{Seeds: []string{"a:7946"}, Label: "prod", HeartbeatTimeout: settings.Duration(90 * time.Second), ReadOnly: true,
		TLS: settings.TLS{CA: "/ca.pem"}, Rings: map[string]settings.Ring{"ingester": {ReplicationFactor: 3, ZoneAware: &yes}}}
	if err := d.Save(f); err != nil {
		t.Fatal(err)
	}
	got, err := d.Load()
	if err != nil {
		t.Fatal(err)
	}
	a, _ := json.Marshal(f)
	b, _ := json.Marshal(got)
	if string(a) != string(b) {
		t.Errorf("got  %s\nwant %s", b, a)
	}
	info, err := os.Stat(d.Path())
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	left, err := filepath.Glob(filepath.Join(d.Config, ".config-*"))
	if err != nil || len(left) != 0 {
		t.Errorf("left over: %v %v", left, err)
	}
}

func TestMistakesInTheFileAreNamed(t *testing.T) {
	d := dirs(t)
	if err := os.MkdirAll(d.Config, 0o700); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"contexts:\n  prod:\n    sedes: [a]\n":    "sedes",
		"contexts:\n  prod:\n    timeout: soon\n": "soon",
		"contexts: [": "config.yaml",
		"contexts: {}\n" + strings.Repeat("# much\n", 200*1024): "larger",
	} {
		if err := os.WriteFile(d.Path(), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := d.Load(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: %v", text, err)
		}
	}
}

func TestAuditAppends(t *testing.T) {
	d := dirs(t)
	for _, id := range []string{"a", "b"} {
		if err := d.Audit(settings.Entry{At: time.Unix(1, 0).UTC(), ID: id, Action: "forget"}); err != nil {
			t.Fatal(err)
		}
	}
	raw, err := os.ReadFile(d.AuditPath())
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(raw)), "\n")
	var e settings.Entry
	if len(lines) != 2 || json.Unmarshal([]byte(lines[1]), &e) != nil || e.ID != "b" {
		t.Errorf("%q", raw)
	}
}

func TestClusterSecret(t *testing.T) {
	path := filepath.Join(t.TempDir(), "secret")
	for text, want := range map[string]string{"": "minimum", "a secret of the cluster": ""} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := settings.TLS{SecretFile: path}.Load()
		if want == "" && (err != nil || len(c.Certificates) != 1) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, err := (settings.TLS{SecretFile: path, CA: "x"}).Load(); err == nil {
		t.Error("a secret and certificates are accepted together")
	}
}

func TestTLS(t *testing.T) {
	if c, err := (settings.TLS{}).Load(); c != nil || err != nil {
		t.Errorf("off: %v %v", c, err)
	}
	if c, err := (settings.TLS{Enabled: true, ServerName: "x"}).Load(); err != nil || c.ServerName != "x" {
		t.Errorf("on: %v %v", c, err)
	}
	for _, bad := range []settings.TLS{{CA: "/nowhere"}, {Cert: "/c"}, {Cert: "/c", Key: "/k"}} {
		if _, err := bad.Load(); err == nil {
			t.Errorf("%+v is fine", bad)
		}
	}
}

// TestKubeSecret reads the certificate that all nodes share and expects its name.
func TestKubeSecret(t *testing.T) {
	files, err := security.WriteCertificates(t.TempDir(), []string{"node.tempod"})
	if err != nil {
		t.Fatal(err)
	}
	secret := map[string][]byte{}
	for name, path := range map[string]string{"ca.crt": files.CAPath, "tls.crt": files.CertPath, "tls.key": files.KeyPath} {
		if secret[name], err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}
	conf, err := settings.TLS{}.FromKubeSecret(secret)
	if err != nil || conf.ServerName == "" || conf.RootCAs == nil {
		t.Errorf("%+v, %v", conf, err)
	}
	delete(secret, "tls.key")
	if _, err := (settings.TLS{KubeSecret: "node-tls"}).FromKubeSecret(secret); err == nil || !strings.Contains(err.Error(), "node-tls") {
		t.Errorf("without a key: %v", err)
	}
}
