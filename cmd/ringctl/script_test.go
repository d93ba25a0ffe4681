package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/cmd/ringctl/command"
	"github.com/ringctl/ringctl/internal/cluster/partition"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/testing/testbin"
)

func TestMain(m *testing.M) {
	testscript.Main(cleanup{m}, map[string]func(){"ringctl": ringctl})
}

// cleanup removes the binaries after all tests.
type cleanup struct{ m *testing.M }

func (c cleanup) Run() int {
	defer testbin.Remove()
	return c.m.Run()
}

// ringctl runs the program with the clock stopped at $NOW.
func ringctl() {
	env := environment()
	if now, err := strconv.ParseInt(os.Getenv("NOW"), 10, 64); err == nil {
		env.Now = func() time.Time { return time.Unix(now, 0).UTC() }
	}
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	os.Exit(command.Run(ctx, env))
}

// TestScripts runs testdata/script/*.txtar. UPDATE=1 rewrites the expected output.
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		Setup:               setup,
		Cmds:                commands(),
		UpdateScripts:       os.Getenv("UPDATE") != "",
		RequireExplicitExec: true,
	})
}

type stateKey struct{}

// repository is the root directory of the repository.
var repository = func() string {
	dir, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		panic(err)
	}
	return dir
}()

func setup(env *testscript.Env) error {
	now := time.Now().Truncate(time.Second)
	env.Values[transcriptKey{}] = &transcript{start: now, blocks: map[string]string{}}
	env.Values[stateKey{}] = &state{now: now, rings: map[string]map[string]*ring.Desc{}, partitions: map[string]map[string]*partition.Desc{}}
	env.Setenv("NOW", strconv.FormatInt(now.Unix(), 10))
	env.Setenv("HOME", env.WorkDir)
	env.Setenv("XDG_CONFIG_HOME", "")
	env.Setenv("XDG_STATE_HOME", "")
	env.Setenv("GORACE", "atexit_sleep_ms=0") // each run of ringctl would sleep for a second
	return nil
}

// state is the cluster and clock of a script. Rings are prepared here and then loaded into the members, because members
// reject entries that are older than theirs.
type state struct {
	now        time.Time
	cluster    *clienttest.Cluster
	rings      map[string]map[string]*ring.Desc      // by key and member
	partitions map[string]map[string]*partition.Desc // by key and member
}

func (s *state) at(age string) (time.Time, error) {
	d, err := time.ParseDuration(age)
	return s.now.Add(-d), err
}

// commands are the commands of scripts in addition to those of testscript:
//
//	cluster [label=L] [live] [alone] [foreign] NODE... start members, set $RINGCTL_SEEDS
//	join NODE                                          start another member
//	ring KEY NAME COUNT TOKENS [ZONE...]               prepare COUNT active instances NAME-0...
//	set KEY ID FIELD=VALUE... [on=NODE,..]             change one instance: age, state, zone, addr, tokens, readonly
//	setall KEY FIELD=VALUE...                          change all prepared instances
//	partitions KEY COUNT [OWNER=PARTITION...]          prepare COUNT active partitions with owners
//	setpartition KEY ID FIELD=VALUE... [on=NODE,..]    change one partition: state, age, locked
//	unset KEY ID [on=NODE,..]                          remove an instance
//	load                                               load the prepared rings into the members
//	crash|cut|heal|deafen NODE, sync                   fail and repair members
//	clock NODE DURATION                                let the clock of a member be ahead, and the others be right
//	exits CODE ringctl...                              run a command that exits with CODE
//	paste RULE [FLAG...]                               run the doctor's fix for a rule, then with FLAGs in place of --dry-run
//	valid                                              check the last output against its schema in docs/schemas
//	block NAME, console CODE ringctl...                record a terminal session, see transcript
//	compare-blocks FILE                                compare it with a document
//	advance DURATION RING...                           advance the clock and the heartbeats of the running instances
//	normalize                                          write the last output without addresses and times to the files out and err
func commands() map[string]func(*testscript.TestScript, bool, []string) {
	return map[string]func(*testscript.TestScript, bool, []string){
		"cluster": cmdCluster, "ring": cmdRing, "set": cmdSet, "partitions": cmdPartitions, "setpartition": cmdSetPartition, "unset": cmdUnset, "load": cmdLoad,
		"join":   onNode(func(c *clienttest.Cluster, n string) error { return c.Add(context.Background(), n) }),
		"crash":  onNode(func(c *clienttest.Cluster, n string) error { return c.Kill(n) }),
		"cut":    onNode(func(c *clienttest.Cluster, n string) error { c.Cut(n); return nil }),
		"heal":   onNode(func(c *clienttest.Cluster, n string) error { c.Heal(n); return nil }),
		"deafen": onNode(func(c *clienttest.Cluster, n string) error { c.DropIncoming(n); return nil }),
		"sync":   cmdSync, "exits": cmdExits, "normalize": cmdNormalize, "valid": cmdValid,
		"paste": cmdPaste, "setall": cmdSetAll, "clock": cmdClock,
		"block": cmdBlock, "console": cmdConsole, "advance": cmdAdvance, "compare-blocks": cmdCompareBlocks,
	}
}

func cmdPaste(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(ts.Exec("ringctl", "doctor", "--fail-on", "never", "--rule", args[0], "-o", "jsonpath={.items[0].fix}"))
	fix := strings.TrimSpace(ts.ReadFile("stdout"))
	commands := []string{fix}
	if len(args) > 1 {
		commands = append(commands, strings.Replace(fix, "--dry-run", strings.Join(args[1:], " "), 1))
	}
	for _, command := range commands {
		if err := ts.Exec("sh", "-c", command); err != nil || fix == "" {
			ts.Fatalf("the fix %q of %s: got %v, want exit code 0", command, args[0], err)
		}
	}
}

func cmdClock(ts *testscript.TestScript, _ bool, args []string) {
	ahead, err := time.ParseDuration(args[1])
	ts.Check(err)
	wrong := args[0]
	stateOf(ts).cluster.Describe(func(name string, n *ringapi.Node) {
		n.Now = time.Now()
		if name == wrong {
			n.Now = n.Now.Add(ahead)
		}
	})
}

func stateOf(ts *testscript.TestScript) *state { return ts.Value(stateKey{}).(*state) }

func cmdCluster(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	cfg := clienttest.Config{}
	for _, a := range args {
		switch {
		case strings.HasPrefix(a, "label="):
			cfg.Label = strings.TrimPrefix(a, "label=")
		case a == "live":
			cfg.Live = true
		case a == "foreign":
			cfg.Foreign = true
		case a == "alone":
			cfg.Alone = true
		default:
			cfg.Names = append(cfg.Names, a)
		}
	}
	c, err := clienttest.Start(context.Background(), cfg)
	ts.Check(err)
	ts.Defer(func() { ts.Check(c.Close()) })
	s.cluster = c
	ts.Setenv("RINGCTL_SEEDS", strings.Join(c.Seeds(), ","))
	for _, name := range cfg.Names {
		ts.Setenv("ADDR_"+strings.ReplaceAll(name, "-", "_"), c.Addr(name))
	}
}

func cmdRing(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	count, err := strconv.Atoi(args[2])
	ts.Check(err)
	tokens, err := strconv.Atoi(args[3])
	ts.Check(err)
	s.rings[args[0]] = map[string]*ring.Desc{}
	for _, node := range s.cluster.Names() {
		s.rings[args[0]][node] = clienttest.Ring(args[1], count, tokens, s.now, args[4:]...)
	}
}

func cmdSetAll(ts *testscript.TestScript, neg bool, args []string) {
	s := stateOf(ts)
	for id := range s.rings[args[0]][s.cluster.Names()[0]].Instances {
		cmdSet(ts, neg, slices.Concat([]string{args[0], id}, args[1:]))
	}
}

func cmdLoad(ts *testscript.TestScript, _ bool, _ []string) {
	s := stateOf(ts)
	for key, of := range s.rings {
		for node, d := range of {
			ts.Check(s.cluster.Put(key, d, node))
		}
	}
	for key, of := range s.partitions {
		for node, d := range of {
			ts.Check(s.cluster.PutPartitions(key, d, node))
		}
	}
	clear(s.rings)
	clear(s.partitions)
}

// split separates on=NODE,... from the other fields.
func split(args []string) (fields map[string]string, on []string) {
	fields = map[string]string{}
	for _, a := range args {
		k, v, _ := strings.Cut(a, "=")
		if k == "on" {
			on = strings.Split(v, ",")
			continue
		}
		fields[k] = v
	}
	return fields, on
}

// cmdSet changes a prepared instance. After load, it merges the changed instance, which must be newer.
func cmdSet(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	key, id := args[0], args[1]
	fields, on := split(args[2:])
	for _, node := range s.where(on) {
		prepared := s.rings[key][node]
		d := prepared
		if d == nil {
			d = s.cluster.Ring(node, key)
		}
		inst, ok := d.Instances[id]
		if !ok {
			inst = ring.Instance{ID: id, State: ring.Active, Timestamp: s.now.Unix()}
		}
		ts.Check(change(s, &inst, fields))
		if prepared != nil {
			prepared.Instances[id] = inst
			continue
		}
		ts.Check(s.cluster.Put(key, &ring.Desc{Instances: map[string]ring.Instance{id: inst}}, node))
	}
}

func cmdUnset(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	_, on := split(args[2:])
	for _, node := range s.where(on) {
		delete(s.rings[args[0]][node].Instances, args[1])
	}
}

func (s *state) where(on []string) []string {
	if len(on) > 0 {
		return on
	}
	return s.cluster.Names()
}

func change(s *state, inst *ring.Instance, fields map[string]string) error {
	for k, v := range fields {
		switch k {
		case "age":
			at, err := s.at(v)
			if err != nil {
				return err
			}
			inst.Timestamp = at.Unix()
		case "state":
			st, ok := ring.ParseState(v)
			if !ok {
				return fmt.Errorf("unknown state %s", v)
			}
			inst.State = st
		case "zone":
			inst.Zone = v
		case "addr":
			inst.Addr = v
		case "readonly":
			inst.ReadOnly, inst.ReadOnlyUpdatedTimestamp = v == "true", s.now.Unix()
		case "tokens":
			inst.Tokens = nil
			for _, n := range strings.Split(v, ",") {
				t, err := strconv.ParseUint(n, 10, 32)
				if err != nil {
					return err
				}
				inst.Tokens = append(inst.Tokens, uint32(t))
			}
		default:
			return fmt.Errorf("unknown field %s", k)
		}
	}
	return nil
}

func cmdPartitions(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	count, err := strconv.Atoi(args[1])
	ts.Check(err)
	s.partitions[args[0]] = map[string]*partition.Desc{}
	for _, node := range s.cluster.Names() {
		d, err := clienttest.Partitions(count, s.now)
		ts.Check(err)
		for _, a := range args[2:] {
			owner, p, _ := strings.Cut(a, "=")
			id, err := strconv.Atoi(p)
			ts.Check(err)
			partition.AddOwner(d, owner, int32(id), partition.OwnerActive, s.now.Add(-time.Hour))
		}
		s.partitions[args[0]][node] = d
	}
}

func cmdSetPartition(ts *testscript.TestScript, _ bool, args []string) {
	s := stateOf(ts)
	id, err := strconv.Atoi(args[1])
	ts.Check(err)
	fields, on := split(args[2:])
	for _, node := range s.where(on) {
		d := s.partitions[args[0]][node]
		p := d.Partitions[int32(id)]
		p.StateTimestamp = s.now.Add(-30 * time.Minute).Unix()
		for k, v := range fields {
			switch k {
			case "state":
				p.State, _ = partition.ParseState(v)
			case "age":
				at, err := s.at(v)
				ts.Check(err)
				p.StateTimestamp = at.Unix()
			case "locked":
				p.StateChangeLocked, p.StateChangeLockedTimestamp = v == "true", s.now.Add(-30*time.Minute).Unix()
			default:
				ts.Fatalf("unknown field %s", k)
			}
		}
		d.Partitions[int32(id)] = p
	}
}

// onNode returns a command that calls f with a member.
func onNode(f func(*clienttest.Cluster, string) error) func(*testscript.TestScript, bool, []string) {
	return func(ts *testscript.TestScript, _ bool, args []string) { ts.Check(f(stateOf(ts).cluster, args[0])) }
}

func cmdSync(ts *testscript.TestScript, _ bool, _ []string) { ts.Check(stateOf(ts).cluster.Sync()) }

// cmdExits runs a program and checks its exit code.
func cmdExits(ts *testscript.TestScript, _ bool, args []string) {
	err := ts.Exec(args[1], args[2:]...)
	got := "0"
	if err != nil {
		got = strings.TrimPrefix(err.Error(), "exit status ")
	}
	if got != args[0] {
		ts.Fatalf("exit code %s, want %s\nstderr: %s", got, args[0], ts.ReadFile("stderr"))
	}
}

var replacements = []struct {
	re *regexp.Regexp
	to string
}{
	{regexp.MustCompile(`127\.0\.0\.1:\d+`), "ADDR"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\dZ`), "TIME"},
	{regexp.MustCompile(`"tookSeconds": [0-9.e-]+`), `"tookSeconds": N`},
	{regexp.MustCompile(`ringctl-[a-zA-Z0-9.-]+-[0-9a-f]{8}`), "GUEST"},
}

func cmdNormalize(ts *testscript.TestScript, _ bool, _ []string) {
	for name, file := range map[string]string{"stdout": "out", "stderr": "err"} {
		text := ts.ReadFile(name)
		for _, t := range replacements {
			text = t.re.ReplaceAllString(text, t.to)
		}
		ts.Check(os.WriteFile(ts.MkAbs(file), []byte(text), 0o644))
	}
}

// cmdValid checks all documents of the last output against the schemas of their kinds.
func cmdValid(ts *testscript.TestScript, _ bool, _ []string) {
	dec := json.NewDecoder(strings.NewReader(ts.ReadFile("stdout")))
	for n := 0; ; n++ {
		var doc map[string]any
		if err := dec.Decode(&doc); err == io.EOF && n > 0 {
			return
		} else if err != nil {
			ts.Fatalf("document %d: %v", n, err)
		}
		raw, err := os.ReadFile(filepath.Join(repository, "docs", "schemas", fmt.Sprint(doc["kind"])+".json"))
		ts.Check(err)
		var schema map[string]any
		ts.Check(json.Unmarshal(raw, &schema))
		if problem := violates(doc, schema, "$"); problem != "" {
			ts.Fatalf("%s: %s", doc["kind"], problem)
		}
	}
}

// violates returns problem a value does not match a schema, or "". It supports the part of JSON Schema that docs/schemas uses.
func violates(v any, schema map[string]any, at string) string {
	if want, ok := schema["const"]; ok {
		if v != want {
			return fmt.Sprintf("%s is %v, want %v", at, v, want)
		}
		return ""
	}
	kind := map[string]bool{}
	switch t := schema["type"].(type) {
	case string:
		kind[t] = true
	case []any:
		for _, x := range t {
			kind[x.(string)] = true
		}
	}
	switch v := v.(type) {
	case nil:
		if !kind["null"] {
			return at + " is null"
		}
	case bool:
		if !kind["boolean"] {
			return at + " is a boolean"
		}
	case string:
		if !kind["string"] {
			return at + " is a string"
		}
	case float64:
		if !kind["number"] && !kind["integer"] || !kind["number"] && v != float64(int64(v)) {
			return fmt.Sprintf("%s is the number %v", at, v)
		}
	case []any:
		if !kind["array"] {
			return at + " is an array"
		}
		for i, e := range v {
			if problem := violates(e, schema["items"].(map[string]any), fmt.Sprintf("%s[%d]", at, i)); problem != "" {
				return problem
			}
		}
	case map[string]any:
		return violatesObject(v, schema, kind, at)
	}
	return ""
}

func violatesObject(v, schema map[string]any, kind map[string]bool, at string) string {
	if !kind["object"] {
		return at + " is an object"
	}
	required, _ := schema["required"].([]any)
	for _, r := range required {
		if _, ok := v[r.(string)]; !ok {
			return fmt.Sprintf("%s has no %s", at, r)
		}
	}
	props, _ := schema["properties"].(map[string]any)
	for name, e := range v {
		sub, ok := props[name].(map[string]any)
		if !ok {
			sub, ok = schema["additionalProperties"].(map[string]any)
		}
		if !ok {
			return fmt.Sprintf("%s.%s is not in the schema", at, name)
		}
		if problem := violates(e, sub, at+"."+name); problem != "" {
			return problem
		}
	}
	return ""
}

// TestScriptCommandsAreDocumented compares the commands with the comment above them.
func TestScriptCommandsAreDocumented(t *testing.T) {
	src, err := os.ReadFile("script_test.go")
	if err != nil {
		t.Fatal(err)
	}
	head, _, _ := strings.Cut(string(src), "func commands()")
	for name := range commands() {
		if !slices.ContainsFunc(strings.Fields(strings.NewReplacer("|", " ", ",", " ").Replace(head)), func(w string) bool { return w == name }) {
			t.Errorf("command %s is not documented", name)
		}
	}
}
