package replay

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ring/ringtest"
)

// state holds what ringctl read from a cluster at one moment: the view of one node, and the responses of processes.
type state struct {
	At    time.Time
	From  string
	Label string `yaml:",omitempty"`
	Nodes map[string]node
	// Failed are the addresses that did not respond, with one of the contacts.
	Failed map[string]string `yaml:",omitempty"`
	// Rings, Partitions and Owners are by key, then by ID.
	Rings      map[string]map[string]instance
	Partitions map[string]map[string]partitionEntry `yaml:",omitempty"`
	Owners     map[string]map[string]owner          `yaml:",omitempty"`
	// Tokens are by key and ID, separated by a space. Each token has four bytes, in base64.
	Tokens map[string]string
	// Settings are those that most processes have, by path.
	Settings  tree
	Processes map[string]process
}

var contacts = []string{model.Refused: "refused", model.Unanswered: "unanswered", model.NoRoute: "no route"}

type node struct {
	Addr     string
	State    string `yaml:",omitempty"` // "" is alive
	Instance string `yaml:",omitempty"`
	HTTPPort uint16 `yaml:"httpPort,omitempty"`
}

type instance struct {
	Addr, State string
	Zone        string `yaml:",omitempty"`
	// Age is that of the heartbeat in seconds. A fresh one is recorded as zero, so that it is no change.
	Age           int64             `yaml:",omitempty"`
	Registered    int64             `yaml:",omitempty"`
	ReadOnly      bool              `yaml:"readOnly,omitempty"`
	ReadOnlySince int64             `yaml:"readOnlySince,omitempty"`
	Versions      map[string]uint64 `yaml:",omitempty"`
}

type partitionEntry struct {
	State string
	Since int64
}

type owner struct {
	Partition int32
	State     string
	Since     int64
}

// In settings, these stand for the ID and the host of the process, which makes most settings equal in all processes.
const ownID, ownHost = "$id", "$host"

type process struct {
	ID        string `yaml:",omitempty"`
	Product   string
	Host      string
	Node, URL string   `yaml:",omitempty"`
	Roles     []string `yaml:",omitempty"`
	Instances []string `yaml:",omitempty"`
	NotReady  string   `yaml:"notReady,omitempty"`
	// Settings are those that differ from the common ones.
	Settings tree `yaml:",omitempty"`
	// Report and Traffic have the form of their JSON.
	Report, Traffic tree `yaml:",omitempty"`
}

// snapshot judges the state as a client does.
func (s *state) snapshot() (*model.Snapshot, error) {
	view := &gossip.View{From: s.From, At: s.At}
	for _, name := range slices.Sorted(maps.Keys(s.Nodes)) {
		n := s.Nodes[name]
		out := wire.Node{Name: name, Addr: n.Addr, Meta: wire.Meta{Instance: n.Instance, HTTPPort: n.HTTPPort}}
		for out.State.String() != cmp.Or(n.State, "alive") {
			out.State++
			if out.State == 0 {
				return nil, errors.New("unknown state of a node: " + n.State)
			}
		}
		view.Nodes = append(view.Nodes, out)
	}
	var d decoder
	for _, key := range slices.Sorted(maps.Keys(s.Rings)) {
		view.Pairs = append(view.Pairs, wire.Pair{Key: key, Codec: ring.Codec, Value: ring.EncodeValue(d.ring(s, key))})
	}
	for _, key := range slices.Sorted(maps.Keys(s.Partitions)) {
		value := partition.EncodeValue(d.partitions(s, key))
		view.Pairs = append(view.Pairs, wire.Pair{Key: key, Codec: partition.Codec, Value: value})
	}
	probes := &model.Probes{Failed: map[string]model.Contact{}}
	for addr, contact := range s.Failed {
		d.known(slices.Index(contacts, contact) > 0, contact)
		probes.Failed[addr] = model.Contact(slices.Index(contacts, contact))
	}
	for _, name := range slices.Sorted(maps.Keys(s.Processes)) {
		probes.Processes = append(probes.Processes, d.process(s, name))
	}
	if d.err != nil {
		return nil, d.err
	}
	return model.Build(view, model.Options{Mode: model.Observe, Label: s.Label, Probes: probes}), nil
}

// decoder converts the parts of a state, and collects the errors.
type decoder struct{ err error }

func (d *decoder) check(err error) { d.err = errors.Join(d.err, err) }

func (d *decoder) known(ok bool, value string) {
	if !ok {
		d.check(errors.New("unknown value: " + value))
	}
}

func (d *decoder) ring(s *state, key string) *ring.Desc {
	desc := &ring.Desc{Instances: map[string]ring.Instance{}}
	for id, i := range s.Rings[key] {
		ringState, ok := ring.ParseState(i.State)
		d.known(ok, i.State)
		out := ring.Instance{
			ID: id, Addr: i.Addr, Zone: i.Zone, State: ringState, Tokens: d.tokens(s, key, id),
			Timestamp: s.At.Unix() - i.Age, RegisteredTimestamp: i.Registered,
			ReadOnly: i.ReadOnly, ReadOnlyUpdatedTimestamp: i.ReadOnlySince, Versions: map[uint64]uint64{},
		}
		for component, version := range i.Versions {
			number, err := strconv.ParseUint(component, 10, 64)
			d.check(err)
			out.Versions[number] = version
		}
		desc.Instances[id] = out
	}
	return desc
}

func (d *decoder) partitions(s *state, key string) *partition.Desc {
	desc := &partition.Desc{Partitions: map[int32]partition.Partition{}, Owners: map[string]partition.Owner{}}
	for id, p := range s.Partitions[key] {
		number, err := strconv.ParseInt(id, 10, 32)
		d.check(err)
		partitionState, ok := partition.ParseState(p.State)
		d.known(ok, p.State)
		desc.Partitions[int32(number)] = partition.Partition{
			ID: int32(number), State: partitionState, StateTimestamp: p.Since, Tokens: d.tokens(s, key, id),
		}
	}
	for id, o := range s.Owners[key] {
		ownerState, ok := ringtest.ParseOwnerState(o.State)
		d.known(ok, o.State)
		desc.Owners[id] = partition.Owner{OwnedPartition: o.Partition, State: ownerState, UpdatedTimestamp: o.Since}
	}
	return desc
}

func (d *decoder) tokens(s *state, key, id string) []uint32 {
	raw, err := base64.StdEncoding.DecodeString(s.Tokens[key+" "+id])
	d.check(err)
	tokens := make([]uint32, len(raw)/4)
	for i := range tokens {
		tokens[i] = binary.BigEndian.Uint32(raw[4*i:])
	}
	return tokens
}

func (d *decoder) process(s *state, name string) *model.Process {
	p := s.Processes[name]
	out := &model.Process{
		Name: name, Node: p.Node, Host: p.Host, URL: p.URL, Product: p.Product, Roles: p.Roles, Instances: p.Instances,
		NotReady: p.NotReady, Config: model.ServerConfig{},
	}
	for path, value := range patched(s.Settings, p.Settings) {
		if text, ok := value.(string); ok {
			value = strings.NewReplacer(ownID, p.ID, ownHost, p.Host).Replace(text)
		}
		section, keys := tree(out.Config), strings.Split(path, ".")
		for _, key := range keys[:len(keys)-1] {
			if section[key] == nil {
				section[key] = tree{}
			}
			section = section[key].(tree)
		}
		section[keys[len(keys)-1]] = value
	}
	d.check(convertJSON(p.Report, &out.Report))
	d.check(convertJSON(p.Traffic, &out.Traffic))
	return out
}

// convertJSON copies a value into one of another type with the same JSON form.
func convertJSON(from, into any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
