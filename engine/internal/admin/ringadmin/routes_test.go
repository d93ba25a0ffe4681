package ringadmin

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testsize"
	"github.com/ringctl/ringctl/tui"
	"github.com/ringctl/ringctl/tui/screen"
)

const partitionsKey = "collectors/livestore-partitions"

// trial is a random change of a random cluster.
type trial struct {
	*stage
	cluster *clienttest.Cluster
	action  client.Action
	ring    *Ring
	id      string
	force   bool
}

// newTrial starts the cluster of a seed. The pages and the other routes all reach it by gossip.
func newTrial(t *testing.T, seed uint64) *trial {
	rng := rand.New(rand.NewPCG(seed, 0))
	x := &trial{stage: newStage(t), force: rng.IntN(3) == 0}
	var err error
	x.cluster, err = clienttest.Start(t.Context(), clienttest.Config{Names: []string{"node"}})
	if err != nil {
		t.Fatal(err)
	}
	put := func(key, name string, tokens int) []string {
		d := clienttest.Ring(name, 1+rng.IntN(5), tokens, x.now, "a", "b", "c")
		ids := slices.Sorted(maps.Keys(d.Instances))
		for _, id := range ids {
			ages := []time.Duration{0, 0, 10 * time.Minute}
			clienttest.Edit(d, id, clienttest.HeartbeatAge(x.now, ages[rng.IntN(len(ages))]))
		}
		err = cmp.Or(err, x.cluster.Put(key, d))
		return ids
	}
	ingesters, owners := put("collectors/ring", "ingester", 4), put("collectors/live-store", "live-store", 0)
	d, since := partition.NewDesc(), x.now.Add(-2*time.Hour)
	for id := range int32(3) {
		state := []partition.State{partition.Active, partition.Active, partition.Inactive, partition.Pending}[rng.IntN(4)]
		_, _ = partition.AddPartition(d, id, state, since)
		_, _ = partition.SetLock(d, id, rng.IntN(5) == 0, since)
	}
	for _, id := range append(slices.Clone(owners), "live-store-gone")[:len(owners)+rng.IntN(2)] {
		partition.AddOwner(d, id, rng.Int32N(2), partition.OwnerActive, since)
	}
	if err = cmp.Or(err, x.cluster.PutPartitions(partitionsKey, d)); err != nil {
		t.Fatal(err)
	}
	actions := []client.Action{client.Forget, client.Forget, client.Forget, client.Activate, client.Deactivate,
		client.Deactivate, client.Lock, client.Unlock, client.RemovePartition, client.RemoveOwner}
	x.action, x.ring, x.id = actions[rng.IntN(len(actions))], &x.cfg.Rings[1], fmt.Sprint(rng.IntN(3))
	switch {
	case x.action == client.RemoveOwner:
		all := slices.Sorted(maps.Keys(d.Owners))
		x.id = all[rng.IntN(len(all))]
	case x.action == client.Forget && rng.IntN(2) == 0:
		x.ring, x.id = &x.cfg.Rings[0], ingesters[rng.IntN(len(ingesters))]
	case x.action == client.Forget:
		x.id = owners[rng.IntN(len(owners))]
	}
	x.cfg.OpenClient = func(host client.Host) (*client.Client, error) {
		return client.New(client.Config{Seeds: x.cluster.Seeds(), Now: x.cfg.Now, Host: host})
	}
	x.open()
	return x
}

// state describes the entries of the cluster.
func (x *trial) state() string {
	var b strings.Builder
	for _, r := range x.cfg.Rings {
		fmt.Fprintln(&b, x.cluster.Ring("node", r.Key).TopologyHash())
	}
	d := x.cluster.Partitions("node", partitionsKey)
	for id := range int32(3) {
		fmt.Fprintln(&b, describePartition(d.Partitions[id]))
	}
	return b.String() + fmt.Sprint(d.Owners)
}

// Each route returns its refusal, or "" if it has made the change or has found nothing to do.

func (x *trial) byCommand() string {
	args := map[client.Action][]string{client.Forget: {"forget", x.ring.Name},
		client.RemovePartition: {"partition", "remove"}, client.RemoveOwner: {"partition", "owner", "remove"}}[x.action]
	if args == nil {
		args = []string{"partition", string(x.action)}
	}
	args = append(args, x.id, "--confirm="+x.id, fmt.Sprint("--force=", x.force), "-o=json",
		"--seeds="+x.cluster.Seeds()[0])
	var out, errs bytes.Buffer
	home := x.t.TempDir()
	env := command.Env{Args: args, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs, Now: x.cfg.Now,
		Getenv: func(name string) string { return map[string]string{"HOME": home}[name] }}
	if command.Run(x.t.Context(), env) == 0 {
		return ""
	}
	var failure struct{ Data struct{ Message string } }
	if err := json.Unmarshal(errs.Bytes(), &failure); err != nil {
		x.t.Fatal(err)
	}
	_, reason, _ := strings.Cut(failure.Data.Message, ": ")
	return reason
}

func (x *trial) byDashboard() string {
	cl, _ := x.cfg.OpenClient(nil)
	source, change := tui.NewSource(cl, tui.About{}, nil), screen.NewChange(x.action, partitionsKey, x.id)
	if x.action == client.Forget {
		change.Ring = x.ring.Key
	}
	p, err := source.Plan(x.t.Context(), change)
	dialog := screen.NewDialog(change)
	dialog.SetPlan(p, err)
	for _, r := range dialog.Phrase() {
		dialog.HandleKey(string(r), string(r))
	}
	if confirmed, _ := dialog.HandleKey("enter", ""); confirmed {
		_, err = source.Apply(x.t.Context(), p, "", nil)
	} else if err == nil {
		err = p.Allowed(false)
	}
	if err == nil {
		return ""
	}
	_, reason, _ := strings.Cut(err.Error(), ": ")
	return reason
}

func (x *trial) byAPI() string {
	body, path := map[string]any{"reason": "r", "force": x.force}, ringapi.PathPartitionRing(partitionsKey)
	switch x.action {
	case client.Forget:
		body["instance"], path = x.id, ringapi.Prefix+"/rings/"+x.ring.Name+"/forget"
	case client.RemoveOwner:
		body["owner"], path = x.id, path+"/remove-owner"
	case client.RemovePartition:
		path += "/partitions/" + x.id + "/remove"
	case client.Lock, client.Unlock:
		body["lock"], path = x.action == client.Lock, path+"/partitions/"+x.id
	default:
		body["state"], path = x.newState(), path+"/partitions/"+x.id
	}
	text, _ := json.Marshal(body)
	req, rec := httptest.NewRequest(http.MethodPost, path, bytes.NewReader(text)), httptest.NewRecorder()
	req.Header = http.Header{"Authorization": {"Bearer " + adminToken}, "Content-Type": {"application/json"}}
	x.http.ServeHTTP(rec, req)
	var refusal ringapi.Error
	_ = json.Unmarshal(rec.Body.Bytes(), &refusal)
	return refusal.Message
}

func (x *trial) newState() string {
	return map[client.Action]string{client.Activate: "PartitionActive", client.Deactivate: "PartitionInactive"}[x.action]
}

var refusingRow = regexp.MustCompile(`(?m)^(\S+) \| (block|refuse) \| (.*)$`)

func (x *trial) byForm() string {
	fields := url.Values{"action": {"change_state"}, "partition_id": {x.id}, "partition_state": {x.newState()}}
	path := "/partition-ring"
	switch x.action {
	case client.Forget:
		fields, path = url.Values{"forget": {x.id}}, x.ring.Path
	case client.RemoveOwner:
		fields = url.Values{"action": {"remove_owner"}, "owner_id": {x.id}}
	case client.RemovePartition:
		fields.Set("action", "remove_partition")
	case client.Lock, client.Unlock:
		fields.Set("action", "state_change_lock")
		fields.Set("locked", fmt.Sprint(x.action == client.Lock))
	default:
	}
	page := x.showForm(path + "?" + fields.Encode())
	if x.hidden.Has("seen") {
		page = x.press(pairs{"confirm": x.id, "force": fmt.Sprint(x.force)})
	}
	switch m := refusingRow.FindStringSubmatch(page); {
	case strings.Contains(page, "\nDone."), strings.Contains(page, "\nNothing to do"):
		return ""
	case m != nil:
		return m[1] + ": " + m[3]
	}
	_, reason, _ := strings.Cut(page, "partition "+x.id+": ") // the page of an error
	reason, _, _ = strings.Cut(reason, " (")
	return reason
}

// TestAllRoutesDecideAlike sends the same change to equal clusters through the command, the dashboard, the HTTP API and
// the form. All must give the same reason against it, and leave the same entries.
func TestAllRoutesDecideAlike(t *testing.T) {
	routes := []func(*trial) string{(*trial).byCommand, (*trial).byAPI, (*trial).byForm, (*trial).byDashboard}
	refused := 0
	rounds := testsize.Of(200)
	for seed := range uint64(rounds) {
		var want [2]string
		for n, route := range routes {
			x := newTrial(t, seed)
			if n < 3 || !x.force { // the dashboard has no force
				reason := strings.ReplaceAll(route(x), "--force", "force")
				if got := [2]string{reason, x.state()}; n == 0 {
					want = got
				} else if got != want {
					t.Errorf("seed %d, %s %s, route %d: got\n%q\nbut the command gives\n%q", seed, x.action, x.id, n, got, want)
				}
			}
			if err := x.cluster.Close(); err != nil {
				t.Fatal(err)
			}
		}
		if want[0] != "" {
			refused++
		}
	}
	if refused < rounds/5 || refused > rounds*4/5 {
		t.Errorf("%d of %d changes were refused, so the trials are one-sided", refused, rounds)
	}
}
