package tui

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/humanize"
	"github.com/ringctl/ringctl/tui/screen"
)

// arguments is the kind of names that complete the arguments of a command.
type arguments int

const (
	noArguments arguments = iota
	ringNames
	partitionRings
	instanceIDs
	partitionIDs
	ownerIDs
	themeNames
	contextNames
	demoArguments
	drainable // partitions and instances
)

// command is a command of the command line. Its first name is the preferred one.
type command struct {
	names []string
	args  arguments
	does  string
	run   func(m *Model, args []string) tea.Cmd
}

// changes reports whether the command opens the dialog of a change, as the ellipsis in its description shows.
func (c *command) changes() bool { return strings.HasSuffix(c.does, "…") }

// commands returns all commands. Changes open the same dialogs as the keys.
func commands() []command {
	list := []command{
		{[]string{"ctx", "context"}, contextNames, "switch to another cluster", runContext},
		{[]string{"ring", "members"}, ringNames, "show a ring", runRing},
		{[]string{"partitions"}, partitionRings, "show a partition ring", runPartitions},
		{[]string{"instance", "member"}, instanceIDs, "show an instance", runInstance},
		{[]string{"partition"}, partitionIDs, "show a partition", runPartition},
		{[]string{"whatif", "simulate"}, instanceIDs, "simulate stopping instances", runWhatIf},
		{[]string{"trace"}, noArguments, "show the trace with an ID", runTrace},
		{[]string{"queries"}, noArguments, "list and cancel running queries",
			func(m *Model, _ []string) tea.Cmd { return m.showQueries() }},
		{[]string{"tenant"}, noArguments, "search the traces of another tenant", runTenant},
		{[]string{"environment", "env"}, noArguments, "limit traces to an environment", runEnvironment},
		{[]string{"namespace", "ns"}, noArguments, "limit traces to a namespace", runNamespace},
		{[]string{"forget"}, instanceIDs, "remove dead instances, also --everywhere…", runForget},
		{[]string{"activate"}, partitionIDs, "activate a partition…", proposeChange(client.Activate)},
		{[]string{"deactivate"}, partitionIDs, "deactivate a partition…", proposeChange(client.Deactivate)},
		{[]string{"lock"}, partitionIDs, "lock the state of a partition…", proposeChange(client.Lock)},
		{[]string{"unlock"}, partitionIDs, "unlock the state of a partition…", proposeChange(client.Unlock)},
		{[]string{"drain"}, drainable, "scale down a partition or an ingester…", runDrain},
		{[]string{"rebalance"}, noArguments, "even out the ownership of a ring…", runRebalance},
		{[]string{"remove"}, partitionIDs, "remove a partition…", proposeChange(client.RemovePartition)},
		{[]string{"remove-owner"}, ownerIDs, "remove an owner of a partition…", proposeChange(client.RemoveOwner)},
		{[]string{"undo"}, noArguments, "undo the latest change…", func(m *Model, _ []string) tea.Cmd { return m.notifyOr(m.session.undo()) }},
		{[]string{"demo"}, demoArguments, "kill, pause, restart or add a process", runDemo},
		{[]string{"theme"}, themeNames, "select a theme", runTheme},
		{[]string{"mouse"}, noArguments, "turn mouse support on or off", func(m *Model, _ []string) tea.Cmd { m.toggleMouse(); return nil }},
		{[]string{"wide"}, noArguments, "show more columns", func(m *Model, _ []string) tea.Cmd { m.wide = !m.wide; return nil }},
		{[]string{"pause"}, noArguments, "freeze the screen", func(m *Model, _ []string) tea.Cmd { return m.session.timeline.togglePause() }},
		{[]string{"live"}, noArguments, "return to the live view", func(m *Model, _ []string) tea.Cmd { m.session.timeline.toLive(); return nil }},
		{[]string{"refresh"}, noArguments, "read all members now", func(m *Model, _ []string) tea.Cmd { return m.session.poller.poll() }},
		{[]string{"help"}, noArguments, "list keys and commands", func(m *Model, _ []string) tea.Cmd { m.help.open = true; return nil }},
		{[]string{"quit", "q"}, noArguments, "quit", func(m *Model, _ []string) tea.Cmd { return m.quit() }},
	}
	for _, t := range tabs {
		if findIn(list, t.name) == nil {
			list = append(list, command{[]string{t.name}, noArguments, "show the screen " + t.title,
				func(m *Model, _ []string) tea.Cmd { m.session.screens.enter(t.name); return nil }})
		}
	}
	return list
}

// offeredCommands returns the commands that are useful with this cluster.
func (m *Model) offeredCommands() []command {
	return slices.DeleteFunc(commands(), func(c command) bool { return c.args == demoArguments && m.session.about.Nodes == nil })
}

func findIn(list []command, name string) *command {
	i := slices.IndexFunc(list, func(c command) bool { return slices.Contains(c.names, name) })
	if i < 0 {
		return nil
	}
	return &list[i]
}

func findCommand(name string) *command { return findIn(commands(), name) }

// kubectlVerbs maps the words of kubectl and k9s to the commands with that meaning.
var kubectlVerbs = map[string]string{"get": "ring", "ls": "ring", "pods": "ring", "describe": "instance",
	"delete": "forget", "rm": "forget", "logs": "events", "cordon": "drain"}

// runCommand runs a typed command. An unambiguous prefix of its name is sufficient.
func (m *Model) runCommand(text string) tea.Cmd {
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil
	}
	if c := findCommand(words[0]); c != nil {
		return c.run(m, words[1:])
	}
	var near []string
	for _, c := range m.offeredCommands() {
		if strings.HasPrefix(c.names[0], words[0]) {
			near = append(near, c.names[0])
		}
	}
	if len(near) == 1 {
		return findCommand(near[0]).run(m, words[1:])
	}
	if c := m.commandFor(words[0]); c != nil && len(words) == 1 {
		return c.run(m, words)
	}
	if len(near) == 0 {
		names := resolve.RingNames(m.shownView())
		for _, c := range m.offeredCommands() {
			if !c.changes() {
				names = append(names, c.names...)
			}
		}
		near = resolve.Misspelt(words[0], names)
	}
	if meant := kubectlVerbs[words[0]]; meant != "" {
		near = []string{meant}
	}
	hint := "press ? for the commands"
	if len(near) > 0 {
		hint = "did you mean " + strings.Join(near, ", ") + "?"
	}
	m.notify(fmt.Sprintf("unknown command %q; %s", words[0], hint))
	return nil
}

// complete returns the completions of the command line.
func (m *Model) complete(before string) []string {
	if m.prompt.mode != promptCommand {
		return nil
	}
	name, typed, hasArguments := strings.Cut(strings.TrimLeft(before, " "), " ")
	if hasArguments {
		if c := findCommand(name); c != nil && c.args == demoArguments {
			return m.demoWords(typed)
		} else if c != nil {
			return m.names(c.args)
		}
		return nil
	}
	var out []string
	for _, c := range m.offeredCommands() {
		for i, n := range c.names {
			if i == 0 || name != "" && !strings.HasPrefix(c.names[0], name) { // aliases only if the preferred name does not match
				out = append(out, n)
			}
		}
	}
	return out
}

// names returns the names that an argument can have.
func (m *Model) names(a arguments) []string {
	switch a {
	case drainable:
		return append(m.names(partitionIDs), m.names(instanceIDs)...)
	case themeNames:
		return themes
	case contextNames:
		if m.opts.Contexts == nil {
			return nil
		}
		return m.opts.Contexts()
	}
	s := &m.session.screens
	if s.scene == nil {
		return nil
	}
	var out []string
	snap := s.scene.Snap
	instances, _ := snap.Ring(s.ring.Key())
	partitions, _ := snap.PartitionRing(s.partitions.Key())
	switch {
	case a == ringNames:
		for i := range snap.Rings {
			out = append(out, snap.Rings[i].Name)
		}
	case a == partitionRings:
		for i := range snap.PartitionRings {
			out = append(out, snap.PartitionRings[i].Name)
		}
	case a == instanceIDs && instances != nil:
		for _, in := range instances.Instances {
			out = append(out, in.ID)
		}
	case a == partitionIDs && partitions != nil:
		for _, p := range partitions.Partitions {
			out = append(out, strconv.Itoa(int(p.ID)))
		}
	case a == ownerIDs && partitions != nil:
		for _, p := range partitions.Partitions {
			for _, o := range p.Owners {
				out = append(out, o.ID)
			}
		}
		for _, o := range partitions.Orphans {
			out = append(out, o.ID)
		}
	}
	return out
}

// runContext connects to another cluster. Without a name it lists the contexts.
func runContext(m *Model, args []string) tea.Cmd {
	switch {
	case m.opts.Connect == nil || len(m.names(contextNames)) == 0:
		m.notify("no contexts; save one with ringctl context set NAME --seeds ADDRESS")
		return nil
	case len(args) != 1:
		m.prompt.open(promptCommand, "ctx ")
		return nil
	}
	if warning := m.session.changes.refuseQuit(); warning != "" {
		m.notify(warning)
		return nil
	}
	m.notify("connecting to " + args[0] + "…")
	ctx, connect := m.ctx, m.opts.Connect
	return func() tea.Msg {
		src, err := connect(ctx, args[0])
		return connectedMsg{name: args[0], source: src, err: err}
	}
}

func runRing(m *Model, args []string) tea.Cmd {
	s := &m.session.screens
	if len(args) == 0 {
		s.enter("ring")
		return nil
	}
	name, ok := resolve.Ring(m.shownView(), args[0])
	if !ok {
		return m.notifyError(model.NotFound("ring", name, resolve.RingNames(m.shownView())))
	}
	s.open(screen.Open{Screen: "ring", Ring: name})
	return nil
}

func runPartitions(m *Model, args []string) tea.Cmd {
	s := &m.session.screens
	if len(args) == 0 {
		s.enter("partitions")
		return nil
	}
	name, _ := resolve.Ring(m.shownView(), args[0])
	if !s.hasPartitionRing(name) {
		return m.notifyError(model.NotFound("partition ring", name, m.names(partitionRings)))
	}
	s.open(screen.Open{Screen: "partitions", Ring: name})
	return nil
}

func runInstance(m *Model, args []string) tea.Cmd {
	if len(args) > 0 {
		key, ids, err := m.findInstances(args, false)
		if err != nil {
			return m.notifyError(err)
		}
		if len(ids) == 1 {
			m.session.screens.open(screen.Open{Screen: "instance", Ring: key, ID: ids[0]})
			return nil
		}
	}
	m.notify("usage: member [RING] INSTANCE")
	return nil
}

func runPartition(m *Model, args []string) tea.Cmd {
	if len(args) != 1 {
		m.notify("usage: partition NUMBER")
		return nil
	}
	if known := m.names(partitionIDs); !slices.Contains(known, args[0]) {
		m.notify("no such partition; known: " + model.JoinSome(known))
		return nil
	}
	s := &m.session.screens
	s.open(screen.Open{Screen: "partition", Ring: s.partitions.Key(), ID: args[0]})
	return nil
}

func runWhatIf(m *Model, args []string) tea.Cmd {
	s := &m.session.screens
	if len(args) > 0 {
		key, ids, err := m.findInstances(args, false)
		if err != nil {
			return m.notifyError(err)
		}
		s.whatif.SetRing(key, ids)
	}
	s.enter("whatif")
	return nil
}

func runTheme(m *Model, args []string) tea.Cmd {
	if len(args) != 1 || !m.appearance.set(args[0]) {
		m.notify("usage: theme " + strings.Join(themes, "|"))
	}
	return nil
}

// proposeChange returns a command that proposes a change in the selected ring.
func proposeChange(action client.Action) func(*Model, []string) tea.Cmd {
	return func(m *Model, args []string) tea.Cmd {
		ring, ids := m.session.screens.partitions.Key(), resolve.Split(m.shownView(), args...)
		var err error
		switch {
		case action == client.Forget && len(args) > 0:
			ring, ids, err = m.findInstances(args, true)
		case action == client.RemoveOwner:
			ids, err = resolve.Instances(m.shownView(), "", args...)
		}
		if err != nil {
			return m.notifyError(err)
		}
		return m.notifyOr(m.session.propose(screen.NewChange(action, ring, ids...)))
	}
}

// runForget proposes to forget instances in one ring, or with --everywhere in all.
func runForget(m *Model, args []string) tea.Cmd {
	at := slices.Index(args, "--everywhere")
	if at < 0 {
		return proposeChange(client.Forget)(m, args)
	}
	ids, err := resolve.Instances(m.shownView(), "", slices.Delete(args, at, at+1)...)
	if err != nil {
		return m.notifyError(err)
	}
	c := screen.NewChange(client.Forget, "", ids...)
	c.Everywhere = true
	return m.notifyOr(m.session.propose(c))
}

// runDrain proposes a drain. A duration after the partition sets the window, URLs name
// owners to ask for their data.
func runDrain(m *Model, args []string) tea.Cmd {
	isNumber := func(arg string) bool { return strings.Trim(arg, "0123456789") == "" }
	isID := len(args) == 1 && !slices.Contains(m.names(partitionIDs), args[0]) && resolve.IsID(m.shownView(), args[0])
	if isID || (len(args) > 0 && !slices.ContainsFunc(args, isNumber)) {
		key, ids, err := m.findInstances(args, false) // the plan finds the ring of ingesters itself
		if err != nil {
			return m.notifyError(err)
		}
		if len(ids) == 1 {
			return m.notifyOr(m.session.propose(screen.NewChange(client.DrainInstance, key, ids[0])))
		}
	}
	c := screen.NewChange(client.Drain, m.session.screens.partitions.Key())
	for _, arg := range args {
		window, err := humanize.ParseDuration(arg)
		_, notNumber := strconv.Atoi(arg)
		switch {
		case notNumber == nil:
			c.IDs = append(c.IDs, arg)
		case err == nil && window >= 0:
			c.Window = window
		case strings.HasPrefix(arg, "http://") || strings.HasPrefix(arg, "https://"):
			c.Ask = append(c.Ask, arg)
		default:
			m.notify("usage: drain INSTANCE, or drain NUMBER [WINDOW] [OWNER_URL]..., as in drain 3 1h30m")
			return nil
		}
	}
	return m.notifyOr(m.session.propose(c))
}

func runRebalance(m *Model, args []string) tea.Cmd {
	if len(args) > 0 {
		m.notify("usage: rebalance; it applies to the selected ring")
		return nil
	}
	return m.notifyOr(m.session.propose(screen.NewChange(client.Rebalance, m.session.screens.ring.Key())))
}
