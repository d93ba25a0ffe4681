package helm

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestGuardChartHasTheAlertsOfTheExporter(t *testing.T) {
	got, err := os.ReadFile("ringctl/files/alerts.yaml")
	want, err2 := os.ReadFile("../../contrib/prometheus/ringctl-rules.yaml")
	if err != nil || err2 != nil || string(got) != string(want) {
		t.Errorf("ringctl/files/alerts.yaml is no copy of contrib/prometheus/ringctl-rules.yaml (%v, %v)", err, err2)
	}
}

func TestGuardChart(t *testing.T) {
	if os.Getenv("RINGCTL_TEST_HELM") == "" {
		t.Skip("set RINGCTL_TEST_HELM=1; needs helm")
	}
	const (
		hook = "ValidatingWebhookConfiguration.webhooks.0."
		args = "Deployment.CONTAINER.args"
	)
	for _, c := range []struct{ values, path, want string }{
		{"enforce: false", args, "tls.key]"},
		{"enforce: false", hook + "failurePolicy", "Ignore"},
		{"enforce: false", hook + "namespaceSelector.matchExpressions.0.values", "[traces]"},
		{"enforce: false", hook + "clientConfig.caBundle", "LS0tLS1CRUdJTi"}, // -----BEGIN
		{"enforce: true", hook + "failurePolicy", "Fail"},
		{"enforce: true", hook + "clientConfig.service.port", "9444"},
		{"enforce: true", "Service.spec.ports.1", "port:9444 targetPort:enforcing"},
		{"enforce: true", "Deployment.CONTAINER.ports.0.name", "enforcing"},
		{"enforce: false", "Deployment.CONTAINER.ports.0.name", "webhook"},
		{"enforce: false", "ValidatingWebhookConfiguration.webhooks.1.failurePolicy", "Fail"},
		{"deletions: report", "ValidatingWebhookConfiguration.webhooks.2.rules.0.operations", "[DELETE]"},
		{"{enforce: true, deletions: enforce}", "ValidatingWebhookConfiguration.webhooks.2.failurePolicy", "Ignore"},
		{"{enforce: true, deletions: enforce, rollouts: report}", args, "--deletions=enforce --rollouts=report]"},
		{"enforce: true", args, "--enforce]"},
		{"rollouts: enforce", "error", "rollouts: enforce needs enforce: true"},
		{"{enforce: true, rollouts: enforce}", "Role.rules.4.resources", "[pods/eviction]"},
		{"rollouts: report", "Role.rules.4.resources", "[leases]"},
		{"{enforce: true, scaleDowns: enforce, flushes: report}", args, "--scale-downs=enforce --flushes=report]"},
		{"{enforce: true, scaleDowns: enforce}", "ValidatingWebhookConfiguration.webhooks.2.failurePolicy", "Ignore"},
		{"{enforce: true, scaleDowns: enforce}", "ValidatingWebhookConfiguration.webhooks.3.failurePolicy", "Fail"},
		{"scaleDowns: report", "ValidatingWebhookConfiguration.webhooks.2.matchConditions.1", "statefulset-controller"},
		{"{enforce: true, flushes: enforce}", "Role.rules.3.verbs", "[delete]"},
		{"{scaleDowns: report, flushes: report}", "Role.rules.3.resources", "[leases]"},
		{"flushes: enforce", "error", "flushes: enforce needs enforce: true"},
		{"webhookPort: 10250", args, "--listen=:10250"},
		{"webhookPort: 10250", "Deployment.CONTAINER.ports.0.containerPort", "10250"},
		{"{enforce: true, failurePolicy: Ignore}", hook + "failurePolicy", "Ignore"},
		{"{enforce: true, forget: {after: 1h}, extraArgs: [--strict]}", args,
			"--enforce --forget-after=1h --forget-max=3 --strict]"},
		{"tls: {secretName: certs}", args, "--tls-key=/etc/cluster/tls.key --tls-server-name=node.tempod]"},
		{"tls: {secretName: certs}", "Deployment.spec.template.spec.volumes.1.secret.secretName", "certs"},
		{"certManager: {enabled: true}", "Certificate.spec.dnsNames", "[ringctl-guard.traces.svc]"},
		{"certManager: {enabled: true}", "Secret", "<nil>"},
		{"prometheusRule: {enabled: true}", "PrometheusRule.spec.groups.0.rules.0.alert", "RingctlBlind"},
		{"prometheusRule: {enabled: true}", "PrometheusRule.spec.groups.1.rules.0.expr", `{namespace="traces"}`},
		{"serviceMonitor: {enabled: true, labels: {team: a}}", "ServiceMonitor.metadata.labels.team", "a"},
		{"{}", "error", "--set enforce=false only reports"},
		{"enforced: true", "error", "enforced"},
	} {
		cmd := exec.CommandContext(t.Context(), "helm", "template", "ringctl", "ringctl", "-n", "traces", "-f", "-",
			"--kube-version", "1.30.0")
		if !strings.Contains(c.values, "enforce: ") && c.values != "{}" {
			cmd.Args = append(cmd.Args, "--set", "enforce=false")
		}
		cmd.Stdin = strings.NewReader(c.values)
		manifests, err := cmd.CombinedOutput()
		all := tree{}
		if err != nil {
			all["error"], manifests = string(manifests), nil
		}
		for manifest := range strings.SplitSeq(string(manifests), "\n---\n") {
			var object tree
			if err := yaml.Unmarshal([]byte(manifest), &object); err != nil {
				t.Fatalf("%v in\n%s", err, manifest)
			}
			all[fmt.Sprint(object["kind"])] = object
		}
		got := fmt.Sprint(lookup(all, c.path))
		if !strings.Contains(got, c.want) || (err != nil) != (c.path == "error") {
			t.Errorf("%s: %s is %s (error: %v), want %s", c.values, c.path, got, all["error"], c.want)
		}
	}
}
