package replay

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

var (
	recordFile  = flag.String("record", "", "append the state of a running cluster to this `file`")
	recordSeeds = flag.String("seeds", "127.0.0.1:7946", "gossip `addresses` of that cluster, separated by commas")
	recordLabel = flag.String("label", "", "its cluster `label`")
	recordStep  = flag.String("step", "", "`name` of the new step")
)

// freshHeartbeat is the age in seconds up to which a heartbeat is recorded as new.
const freshHeartbeat = 8

// TestRecord appends a step to a recording. It fails if the step is not judged as the cluster is.
func TestRecord(t *testing.T) {
	if *recordFile == "" {
		t.Skip("needs -record and a running cluster")
	}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := client.New(client.Config{Seeds: strings.Split(*recordSeeds, ","), Label: *recordLabel})
	check(err)
	views, err := c.Views(t.Context())
	if len(views) == 0 {
		t.Fatal(err)
	}
	now, err := stateOf(views[0])
	check(err)
	text, err := os.ReadFile(*recordFile)
	if !errors.Is(err, fs.ErrNotExist) {
		check(err)
	}
	text, err = appendStep(text, *recordStep, now)
	check(err)
	steps, err := parseRecording(text)
	check(err)
	if got, want := snapshotOf(t, &steps[len(steps)-1]), views[0]; got.Verdict != want.Verdict {
		t.Fatalf("the recorded state is %s (%s), want %s (%s)", got.Verdict, got.Problem, want.Verdict, want.Problem)
	}
	check(os.WriteFile(*recordFile, text, 0o644))
}

func appendStep(recording []byte, name string, now *state) ([]byte, error) {
	steps, err := parseRecording(recording)
	if err != nil {
		return nil, err
	}
	var before, after tree
	if len(steps) > 0 {
		before = steps[len(steps)-1].whole
	}
	if err := convert(now, &after); err != nil {
		return nil, err
	}
	var list yaml.Node
	if err := list.Encode([]step{{Name: name, Change: difference(before, after)}}); err != nil {
		return nil, err
	}
	const entries = 4 // below the list, the step, its change and a part of the state
	inLines(&list, entries)
	out := bytes.NewBuffer(recording)
	encoder := yaml.NewEncoder(out)
	encoder.SetIndent(2)
	err = errors.Join(encoder.Encode(&list), encoder.Close())
	return out.Bytes(), err
}

// inLines gives each value at a depth one line. A ring gets a line for each of its instances.
func inLines(n *yaml.Node, depth int) {
	if depth == 0 {
		n.Style |= yaml.FlowStyle
		return
	}
	for i, child := range n.Content {
		if i%2 == 1 && slices.Contains([]string{"rings", "partitions", "owners"}, n.Content[i-1].Value) {
			inLines(child, depth)
		} else {
			inLines(child, depth-1)
		}
	}
}

func stateOf(view *model.Snapshot) (*state, error) {
	s := &state{
		At: view.At.UTC().Truncate(time.Second), From: view.Addr, Label: view.Label,
		Nodes: map[string]node{}, Failed: map[string]string{}, Tokens: map[string]string{},
		Rings: map[string]map[string]instance{}, Processes: map[string]process{},
		Partitions: map[string]map[string]partitionEntry{}, Owners: map[string]map[string]owner{},
	}
	for _, n := range view.View().Nodes {
		s.Nodes[n.Name] = node{n.Addr, strings.TrimPrefix(n.State.String(), "alive"), n.Meta.Instance, n.Meta.HTTPPort}
	}
	for _, failed := range []map[string]model.Contact{view.Probes().Failed, view.Failed()} {
		for addr, contact := range failed {
			s.Failed[addr] = contacts[contact]
		}
	}
	for i := range view.Rings {
		s.addRing(view, view.Rings[i].Key)
	}
	for i := range view.PartitionRings {
		s.addPartitions(view, view.PartitionRings[i].Key)
	}
	for _, p := range view.Probes().Processes {
		if err := s.addProcess(p); err != nil {
			return nil, err
		}
	}
	s.shareSettings()
	return s, nil
}

func (s *state) addRing(view *model.Snapshot, key string) {
	s.Rings[key] = map[string]instance{}
	for id, i := range view.Desc(key).Instances {
		out := instance{
			Addr: i.Addr, State: i.State.String(), Zone: i.Zone, Registered: i.RegisteredTimestamp,
			ReadOnly: i.ReadOnly, ReadOnlySince: i.ReadOnlyUpdatedTimestamp, Versions: map[string]uint64{},
		}
		if age := s.At.Unix() - i.Timestamp; age > freshHeartbeat {
			out.Age = age
		}
		for component, version := range i.Versions {
			out.Versions[fmt.Sprint(component)] = version
		}
		s.Rings[key][id] = out
		s.addTokens(key, id, i.Tokens)
	}
}

func (s *state) addPartitions(view *model.Snapshot, key string) {
	desc := view.PartitionDesc(key)
	s.Partitions[key], s.Owners[key] = map[string]partitionEntry{}, map[string]owner{}
	for id, p := range desc.Partitions {
		s.Partitions[key][fmt.Sprint(id)] = partitionEntry{p.State.String(), p.StateTimestamp}
		s.addTokens(key, fmt.Sprint(id), p.Tokens)
	}
	for id, o := range desc.Owners {
		s.Owners[key][id] = owner{o.OwnedPartition, o.State.String(), o.UpdatedTimestamp}
	}
}

func (s *state) addTokens(key, id string, tokens []uint32) {
	var raw []byte
	for _, token := range tokens {
		raw = binary.BigEndian.AppendUint32(raw, token)
	}
	if len(raw) > 0 {
		s.Tokens[key+" "+id] = base64.StdEncoding.EncodeToString(raw)
	}
}

func (s *state) addProcess(p *model.Process) error {
	out := process{
		Product: p.Product, Host: p.Host, Node: p.Node, URL: p.URL, Roles: p.Roles, Instances: p.Instances,
		NotReady: p.NotReady, Settings: tree{},
	}
	out.addSettings(p.Name, "", p.Config)
	if err := errors.Join(convertJSON(p.Report, &out.Report), convertJSON(p.Traffic, &out.Traffic)); err != nil {
		return err
	}
	delete(out.Report, "settings") // the text from which Config was parsed
	delete(out.Report, "traffic")
	s.Processes[p.Name] = out
	return nil
}

// addSettings adds a section of the configuration. The gossip name of a process starts with its ID.
func (p *process) addSettings(name, prefix string, section tree) {
	for key, value := range section {
		switch v := value.(type) {
		case nil:
			continue
		case model.ServerConfig:
			p.addSettings(name, prefix+key+".", v)
			continue
		case tree:
			p.addSettings(name, prefix+key+".", v)
			continue
		case string:
			if v != "" && v == p.Host {
				value = ownHost
			} else if (key == "id" || key == "instance_id") && v != "" && strings.HasPrefix(name, v) {
				p.ID, value = v, ownID
			}
		}
		p.Settings[prefix+key] = value
	}
}

// shareSettings moves the most frequent value of each setting that all processes have to the common settings.
func (s *state) shareSettings() {
	s.Settings = tree{}
	names := slices.Sorted(maps.Keys(s.Processes))
	if len(names) == 0 {
		return
	}
	having := func(path string, value any) []string {
		return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			return !reflect.DeepEqual(s.Processes[name].Settings[path], value)
		})
	}
	for _, path := range slices.Sorted(maps.Keys(s.Processes[names[0]].Settings)) {
		if len(having(path, nil)) > 0 {
			continue
		}
		var most []string
		for _, name := range names {
			value := s.Processes[name].Settings[path]
			if same := having(path, value); len(same) > len(most) {
				most, s.Settings[path] = same, value
			}
		}
		for _, name := range most {
			delete(s.Processes[name].Settings, path)
		}
	}
}
