package helm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

// ringctl runs a command on the pods of one release, and returns its exit code and its output.
func ringctl(t *testing.T, release string, args ...string) (int, string) {
	t.Helper()
	var out bytes.Buffer
	home := t.TempDir()
	args = append([]string{"--kube", "default", "--kube-selector", "app.kubernetes.io/instance=" + release}, args...)
	code := command.Run(t.Context(), command.Env{Args: args, Stdout: &out, Stderr: &out,
		Getenv: func(name string) string { return map[string]string{"HOME": home}[name] }})
	return code, out.String()
}

// awaitRingctl repeats a command until its output has a match, which it returns.
func awaitRingctl(t *testing.T, release, pattern string, args ...string) (match string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	began := time.Now()
	if err := retry(ctx, time.Second, func() error {
		_, out := ringctl(t, release, args...)
		if match = regexp.MustCompile(pattern).FindString(out); match == "" {
			return fmt.Errorf("ringctl %v: got\n%s\nwant %q", args, out, pattern)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	t.Logf("ringctl %s: %q after %.0f s", strings.Join(args, " "), match, time.Since(began).Seconds())
	return match
}

// TestAllPodsAreKilled deletes every pod at once, first with volumes and then together with the volumes, like pods on
// emptyDir. It then follows the advice of ringctl.
func TestAllPodsAreKilled(t *testing.T) {
	needsCluster(t)
	defer dump(t)
	const release, pods = "cut", "app.kubernetes.io/instance=cut"
	const works = `writes\s+and\s+queries\s+work` // the entries of killed distributors cause a warning for two minutes
	startS3(t)
	install(t, release, "-f", "testdata/power-cut.yaml")
	defer run(t, "helm", "uninstall", release)
	l := &load{http: http.DefaultClient, receiver: "http://" + address(t, "cut-tempod-distributor", "4318"),
		api: "http://" + address(t, "cut-tempod", "3200")}
	awaitTrace(t, l)
	killAll := func() {
		began := time.Now()
		deletePods(t, "--selector="+pods, "--grace-period=1")
		kubectl(t, "rollout", "status", "statefulset/cut-tempod-ingester", "--timeout=3m")
		t.Logf("the ingesters are back after %.0f s", time.Since(began).Seconds())
	}

	killAll()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := retry(ctx, 200*time.Millisecond, func() error {
		err := l.find(ctx, l.acked[0])
		if errors.As(err, new(wrongResult)) {
			t.Errorf("while the pods return: %v", err)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	awaitRingctl(t, release, works, "status")
	// Two copies were enough for the acknowledgement, but the doctor should name three disks.
	awaitRingctl(t, release, `(?s)(ingester-\d +3.*){3}`, "lookup", l.acked[0], "--find")

	kubectl(t, "delete", "persistentvolumeclaims", "-l", pods, "--wait=false")
	killAll()
	fix := awaitRingctl(t, release, `forget( \S+@\S+){3} --everywhere`, "doctor")
	if err := l.find(t.Context(), l.acked[0]); err == nil || errors.As(err, new(wrongResult)) {
		t.Errorf("a lookup before the loss is confirmed: got %v, want a partial result", err)
	}
	forget := append(strings.Fields(strings.ReplaceAll(fix, "'", "")), "--confirm=everywhere:3")
	if code, out := ringctl(t, release, forget...); code != 5 || !strings.Contains(out, "would be lost") {
		t.Errorf("ringctl %s: got exit code %d and\n%s\nwant a refusal that names the loss", fix, code, out)
	}
	if code, out := ringctl(t, release, append(forget, "--force")...); code != 0 {
		t.Fatalf("ringctl %s --force: got exit code %d and\n%s\nwant 0", fix, code, out)
	}
	awaitRingctl(t, release, works, "status")
	awaitRingctl(t, release, `(?s)(given-up.*){3}`, "traces", "losses")
	awaitTrace(t, &load{http: l.http, receiver: l.receiver, api: l.api})
}
