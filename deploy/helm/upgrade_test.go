package helm

import (
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

// startLoaded installs a small cluster from a chart, and sends it spans until the test ends.
func startLoaded(t *testing.T, chart, release string, args ...string) *cluster {
	t.Helper()
	startS3(t)
	prefix := "tempo-distributed.storage.trace.s3.prefix=" + release
	installChart(t, chart, release, append([]string{"-f", upgradeValues, "--set", prefix}, args...)...)
	receiver := "http://" + address(t, release+"-tempod-distributor", "4318")
	api := "http://" + address(t, release+"-tempod", "3200")
	awaitTrace(t, &load{http: http.DefaultClient, receiver: receiver, api: api})
	return &cluster{t: t, loads: []*load{startLoad(t, http.DefaultClient, "", receiver, api, 2)}}
}

const upgradeValues = "testdata/upgrade.yaml"

// TestUpgradeFromThePreviousRelease upgrades chart and image under traffic.
func TestUpgradeFromThePreviousRelease(t *testing.T) {
	needsCluster(t)
	previous := os.Getenv("RINGCTL_TEST_PREVIOUS_CHART")
	if previous == "" {
		t.Skip("needs RINGCTL_TEST_PREVIOUS_CHART, and the image of that chart with the tag previous; see .ci/run")
	}
	defer dump(t)
	const release = "previous"
	c := startLoaded(t, previous, release, "--set", "image.tag=previous")
	defer run(t, "helm", "uninstall", release)
	c.step("upgrade", func() { install(t, release, "--reset-then-reuse-values") })
	awaitRingctl(t, release, `writes\s+and\s+queries\s+work`, "status")
	t.Log("\n" + c.table.String())
	c.loads[0].verify(t)
}

// TestAddingTheClusterSecret follows the chart's manual under traffic: a cluster gets its secret in three upgrades.
func TestAddingTheClusterSecret(t *testing.T) {
	needsCluster(t)
	defer dump(t)
	const release = "upgrade" // as the prefix in the values
	const values = upgradeValues
	c := startLoaded(t, "tempod", release, "--set", "tls.trustedNetwork=true")
	defer run(t, "helm", "uninstall", release)

	out, err := exec.CommandContext(t.Context(), "helm", "upgrade", release, "tempod", "-f", values).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "--set tls.mode=accept") {
		t.Fatalf("an upgrade that skips the steps: got %v and\n%s\nwant a refusal that names the first step", err, out)
	}
	secrets := map[string]bool{}
	for _, mode := range []string{"accept", "dial", "require"} {
		c.step("tls.mode="+mode, func() { install(t, release, "-f", values, "--set", "tls.mode="+mode) })
		awaitRingctl(t, release, `writes\s+and\s+queries\s+work`, "status")
		secrets[kubectl(t, "get", "secret", release+"-tempod-cluster-secret", "-o", "jsonpath={.data.token}")] = true
	}
	t.Log("\n" + c.table.String())
	c.loads[0].verify(t)
	if len(secrets) != 1 {
		t.Errorf("got %d secrets in three upgrades, want one", len(secrets))
	}
	seed := kubectl(t, "get", "pod", release+"-tempod-ingester-0", "-o", "jsonpath={.status.podIP}") + ":7946"
	var text strings.Builder
	args := []string{"--seeds", seed, "--label", release + ".default", "members", "ingester"}
	code := command.Run(t.Context(), command.Env{Args: args, Stdout: &text, Stderr: &text,
		Getenv: func(string) string { return "" }})
	if code == 0 || !strings.Contains(text.String(), "TLS") {
		t.Errorf("a caller without the secret: got exit code %d and\n%s\nwant a refusal", code, &text)
	}
}
