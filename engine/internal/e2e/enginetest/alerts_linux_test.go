package enginetest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/ringctl/ringctl/cmd/ringctl/command"
)

// The tests of alerts have a network of their own, so these ports are free.
const exporterAddr, prometheusAddr = "127.0.0.1:9946", "127.0.0.1:9090"

var shippedRules = []string{"deploy/helm/tempod/files/alerts.yaml", "contrib/prometheus/ringctl-rules.yaml",
	"contrib/prometheus/tempod-kafka-rules.yaml", "contrib/prometheus/tempod-generator-rules.yaml"}

// watchingRule goes first in each file of rules. Until it fires, a lack of alerts proves nothing.
const watchingRule = `rules:
      - {alert: Watching, expr: "min(sum_over_time(up[20s])) >= 3 and min(ringctl_up) == 1", labels: {file: "%d"}}
`

func replaceFile(t testing.TB, path, text string) {
	t.Helper()
	if err := errors.Join(os.WriteFile(path+".new", []byte(text), 0o600), os.Rename(path+".new", path)); err != nil {
		t.Fatal(err)
	}
}

// startAlerts runs ringctl serve and a Prometheus with the shipped rules until the test ends. Only the times of the
// rules are changed: alerts fire at once, and rates cover 20 seconds.
func startAlerts(t *testing.T, nodes []*node) {
	dir, targets := t.TempDir(), []string{exporterAddr}
	for i, file := range shippedRules {
		text, err := os.ReadFile(filepath.Join("../../../..", file))
		if err != nil {
			t.Fatal(err)
		}
		rules := regexp.MustCompile(`for: \d+[mh]`).ReplaceAllString(string(text), "for: 0s")
		rules = regexp.MustCompile(`\[\d+[mh]]`).ReplaceAllString(rules, "[20s]")
		rules = strings.Replace(rules, "rules:\n", fmt.Sprintf(watchingRule, i), 1)
		replaceFile(t, filepath.Join(dir, fmt.Sprint(i, ".rules")), rules)
	}
	for _, n := range nodes {
		targets = append(targets, n.addr("http"))
	}
	replaceFile(t, filepath.Join(dir, "prometheus.yml"), `global: {scrape_interval: 3s, evaluation_interval: 3s}
rule_files: ["*.rules"]
scrape_configs: [{job_name: all, static_configs: [{targets: ["`+strings.Join(targets, `", "`)+`"]}]}]`)
	prometheus := exec.CommandContext(t.Context(), "prometheus", "--config.file=prometheus.yml",
		"--storage.tsdb.path=data", "--log.level=error", "--web.listen-address="+prometheusAddr)
	prometheus.Dir, prometheus.Stderr = dir, t.Output()
	prometheus.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := prometheus.Start(); err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = prometheus.Wait() }) // the end of the test kills it
	args := append(newOperator(t, nodes[0]).flags, "serve", "--listen", exporterAddr, "--interval", "3s")
	running.Go(func() {
		command.Run(t.Context(), command.Env{Args: args, Stdout: new(bytes.Buffer), Stderr: t.Output(),
			Getenv: func(name string) string { return map[string]string{"HOME": dir}[name] }})
	})
}

// firingAlerts returns the severity of each alert by its name.
func firingAlerts(ctx context.Context) (map[string]string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+prometheusAddr+"/api/v1/alerts", http.NoBody)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	var response struct {
		Data struct {
			Alerts []struct{ Labels map[string]string }
		}
	}
	if err := json.NewDecoder(resp.Body).Decode(&response); err != nil {
		return nil, err
	}
	alerts, watching := map[string]string{}, 0
	for _, a := range response.Data.Alerts {
		if name := a.Labels["alertname"]; name == "Watching" {
			watching++
		} else {
			alerts[name] = a.Labels["severity"]
		}
	}
	if watching < len(shippedRules) {
		return nil, errors.New("the rules have not been evaluated with the metrics of all processes")
	}
	return alerts, nil
}

func TestNoAlertOnHealthyLayouts(t *testing.T) {
	if !inOwnNetwork(t) {
		return
	}
	for name, start := range map[string]func(*testing.T) []*node{
		"one process": func(t *testing.T) []*node {
			n := single(t, t.TempDir(), "memberlist: {cluster_label: "+labelOf(t)+"}")
			n.launch()
			return []*node{n}
		},
		"three processes": func(t *testing.T) []*node {
			c := newCluster(t)
			return []*node{c.add("all", "all-a-0", "a"), c.add("all", "all-b-0", "b"), c.add("all", "all-c-0", "c")}
		},
		"separate components with both write paths": func(t *testing.T) []*node { return startLayout(t).nodes },
	} {
		t.Run(name, func(t *testing.T) {
			startAlerts(t, start(t))
			until(t, "no alert", func() error {
				alerts, err := firingAlerts(t.Context())
				if len(alerts) > 0 {
					return fmt.Errorf("got %v, want none", alerts)
				}
				return err
			})
		})
	}
}
