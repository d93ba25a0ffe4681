package doctor_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestPhasesOfAChange(t *testing.T) {
	cluster, err := clienttest.Start(t.Context(), clienttest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	if err := cluster.Put("collectors/ring", clienttest.Ring("node", 3, 8, time.Now())); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(client.Config{Seeds: cluster.Seeds(), HeartbeatTimeout: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	phases := map[rune]ringapi.Phase{
		'0': {Uses: "etcd"}, '1': {Uses: "etcd", Also: []string{"memberlist"}},
		'2': {Uses: "memberlist", Also: []string{"etcd"}}, '3': {Uses: "memberlist"},
		'd': {Uses: "etcd", Also: []string{"memberlist"}, Problem: "the stores differ in x"},
	}
	for nodes, want := range map[string]string{
		"000": "none", "333": "none",
		"100": "WARNING the next step is not safe: finish the current step on all nodes " +
			"[reads etcd, mirrors to memberlist: node-0 store etcd: node-1, node-2]",
		"111": "WARNING the next step is safe: set multi.primary: memberlist and multi.secondary: etcd",
		"11d": "not safe: node-2: ring ingester: the stores differ in x",
		"11?": "not safe: the phase of node-2 is unknown",
		"122": "not safe: finish", "223": "not safe: finish",
		"222": "safe: set store: memberlist",
		"012": "CRITICAL a step was skipped", "133": "CRITICAL", "003": "CRITICAL",
	} {
		cluster.Describe(func(name string, n *ringapi.Node) {
			n.Phases = nil
			if phase, ok := phases[rune(nodes[name[len(name)-1]-'0'])]; ok {
				n.Phases = &ringapi.Phases{Stores: map[string]ringapi.Phase{"ingester": phase, "querier": {Uses: "memberlist"}}}
			}
		})
		views, err := c.Views(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got := "none"
		for _, f := range doctor.Diagnose(views, doctor.Options{}) {
			if f.Rule == "store-change" {
				got = fmt.Sprint(f.Severity, " ", f.Cause, " ", f.Evidence)
			}
		}
		if !strings.Contains(got, want) {
			t.Errorf("phases %s: got %s, want %s", nodes, got, want)
		}
	}
}
