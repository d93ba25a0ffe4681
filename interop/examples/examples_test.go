// Package examples tests the examples for Docker Compose and Nomad without either: it checks the files as their programs do,
// and runs the commands in them.
package examples

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/nomad/api"
)

// project loads compose.yaml as docker compose does, schema included.
func project(t *testing.T) *types.Project {
	t.Helper()
	o, err := cli.NewProjectOptions([]string{"../../deploy/compose/compose.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	p, err := o.LoadProject(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestComposeFileIsValid(t *testing.T) {
	p := project(t)
	for name, s := range p.Services {
		for _, v := range s.Volumes {
			if _, err := os.Stat(v.Source); v.Type == types.VolumeTypeBind && err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// programs are the entrypoints of the images. Grafana's cannot be installed by a package manager.
var programs = map[string]string{"ghcr.io/ringctl/tempod": "tempod", "prom/prometheus": "prometheus", "jaegertracing/example-hotrod": "hotrod", "busybox": ""}

// TestCommandsWorkTogether runs the services of compose.yaml on this machine, with their files where containers have them.
// Run it with .ci/sandbox, because it writes to folders such as /etc.
func TestCommandsWorkTogether(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_SANDBOX") == "" {
		t.Skip("needs .ci/sandbox, and tempod, prometheus and hotrod on the PATH")
	}
	p := project(t)
	hosts := "127.0.0.1 localhost"
	for name := range p.Services {
		hosts += " " + name
	}
	write(t, "/etc/hosts", hosts+"\n")
	for _, name := range []string{"tempod", "prometheus", "hotrod", "customer"} {
		start(t, p.Services[name])
	}
	const api = "http://prometheus:9090/api/v1/query?query="
	eventually(t, "traces of the sample application", func() error {
		return contains("http://tempod:3200/api/search?q="+url.QueryEscape(`{ resource.service.name = "frontend" } >> { resource.service.name = "driver" }`), `"rootServiceName":"frontend"`)
	})
	for _, server := range []string{"customer", "driver", "route"} {
		eventually(t, "service map with "+server, func() error {
			return contains(api+url.QueryEscape(fmt.Sprintf(`sum by (client) (traces_service_graph_request_total{server=%q}) > 0`, server)), `"client":`)
		})
	}
	eventually(t, "metrics of tempod", func() error { return contains(api+url.QueryEscape(`up{job="tempod"} == 1`), `"job":"tempod"`) })
}

// start runs the command of a service until the test ends.
func start(t *testing.T, s types.ServiceConfig) {
	t.Helper()
	for _, v := range s.Volumes {
		if v.Type != types.VolumeTypeBind {
			if err := os.MkdirAll(v.Target, 0o755); err != nil {
				t.Fatal(err)
			}
			continue
		}
		content, err := os.ReadFile(v.Source)
		if err != nil {
			t.Fatal(err)
		}
		write(t, v.Target, string(content))
	}
	image, _, _ := strings.Cut(s.Image, ":")
	program, ok := programs[image]
	if !ok {
		t.Fatalf("%s: what is the entrypoint of %s?", s.Name, image)
	}
	args := []string(s.Command)
	if program != "" {
		args = append([]string{program}, args...)
	}
	run(t, s.Name, args, s.Environment.ToMapping())
}

func run(t *testing.T, name string, args []string, env map[string]string) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = log, log, os.Environ()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	for k, v := range env {
		cmd.Env = append(cmd.Env, k+"="+v)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = cmd.Wait() // killed
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("%s: %s", name, text)
		}
		log.Close()
	})
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// contains returns nil if a page contains text.
func contains(address, text string) error {
	resp, err := http.Get(address)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	var page json.RawMessage
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		return err
	}
	if !strings.Contains(string(page), text) {
		return fmt.Errorf("%s: %.300s", resp.Status, page)
	}
	return nil
}

// eventually polls: other processes do not tell when they are done.
func eventually(t *testing.T, what string, f func() error) {
	t.Helper()
	timeout, tick := time.After(2*time.Minute), time.Tick(200*time.Millisecond)
	for err := f(); err != nil; err = f() {
		select {
		case <-tick:
		case <-timeout:
			t.Fatalf("%s: %v", what, err)
		}
	}
}

// TestNomadJob checks that Nomad's API has all keys of the job, and that tempod accepts its arguments and configuration.
func TestNomadJob(t *testing.T) {
	const path = "../../deploy/nomad/tempod.nomad.hcl"
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, diags := hclsyntax.ParseConfig(src, path, hcl.InitialPos)
	if diags.HasErrors() {
		t.Fatal(diags)
	}
	job := blockOf(t, file.Body.(*hclsyntax.Body), "job")
	checkKeys(t, job, reflect.TypeFor[api.Job]())
	checkDeadlines(t, blockOf(t, blockOf(t, job, "group"), "update"))
	task := blockOf(t, blockOf(t, job, "group"), "task")
	var args []string
	v, diags := blockOf(t, task, "config").Attributes["args"].Expr.Value(nil)
	if diags.HasErrors() {
		t.Fatal(diags)
	}
	dir := t.TempDir()
	for _, a := range v.AsValueSlice() {
		args = append(args, strings.NewReplacer("/local", dir, "/data", dir+"/data").Replace(a.AsString()))
	}
	data, diags := blockOf(t, task, "template").Attributes["data"].Expr.Value(nil)
	if diags.HasErrors() {
		t.Fatal(diags)
	}
	write(t, dir+"/tempod.yaml", data.AsString())
	tempod, err := exec.LookPath("tempod")
	if err != nil {
		t.Skip("the command was not tried: tempod is not on the PATH")
	}
	if out, err := exec.CommandContext(t.Context(), tempod, append(args, "--config.verify")...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// checkDeadlines applies a rule of Nomad's servers, which its API does not check.
func checkDeadlines(t *testing.T, update *hclsyntax.Body) {
	t.Helper()
	duration := func(key string, fallback *time.Duration) time.Duration {
		a, ok := update.Attributes[key]
		if !ok {
			return *fallback
		}
		v, _ := a.Expr.Value(nil)
		d, err := time.ParseDuration(v.AsString())
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	defaults := api.DefaultUpdateStrategy()
	healthy := duration("healthy_deadline", defaults.HealthyDeadline)
	if progress := duration("progress_deadline", defaults.ProgressDeadline); progress <= healthy {
		t.Errorf("got a progress_deadline of %v, want more than the healthy_deadline of %v", progress, healthy)
	}
}

func blockOf(t *testing.T, b *hclsyntax.Body, name string) *hclsyntax.Body {
	t.Helper()
	i := slices.IndexFunc(b.Blocks, func(b *hclsyntax.Block) bool { return b.Type == name })
	if i < 0 {
		t.Fatalf("no block %s", name)
	}
	return b.Blocks[i].Body
}

// checkKeys reports the keys that a type of Nomad's API does not have.
func checkKeys(t *testing.T, b *hclsyntax.Body, of reflect.Type) {
	t.Helper()
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice || of.Kind() == reflect.Map {
		if of.Kind() == reflect.Map && of.Elem().Kind() != reflect.Pointer {
			return // any keys
		}
		of = of.Elem()
	}
	fields := map[string]reflect.Type{}
	for i := range of.NumField() {
		name, _, _ := strings.Cut(of.Field(i).Tag.Get("hcl"), ",")
		fields[name] = of.Field(i).Type
	}
	for name, a := range b.Attributes {
		if fields[name] == nil {
			t.Errorf("%s: %s has no key %s", a.SrcRange, of, name)
		}
	}
	for _, inner := range b.Blocks {
		if fields[inner.Type] == nil && !(inner.Type == "port" && fields["mbits"] != nil) { // ports are decoded by hand
			t.Errorf("%s: %s has no block %s", inner.TypeRange, of, inner.Type)
		} else if fields[inner.Type] != nil {
			checkKeys(t, inner.Body, fields[inner.Type])
		}
	}
}
