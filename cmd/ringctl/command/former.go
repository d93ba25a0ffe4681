package command

import (
	"cmp"
	"errors"
	"strings"

	"github.com/spf13/cobra"
)

// formerCommand is an earlier name of a command, which scripts may still use.
type formerCommand struct {
	use       string                        // its usage line
	successor string                        // the words and flags that replace it
	parent    func(*factory) *cobra.Command // builds the first word of the successor
	adapt     func(*cobra.Command)          // adds flags that the successor lacks; may be nil
}

// addFormerCommands adds the earlier names as hidden commands.
func addFormerCommands(root *cobra.Command, f *factory) {
	for _, former := range []formerCommand{
		{"apply FILE", "plan apply", newPlanCommand, nil},
		{"undo FILE", "plan undo", newPlanCommand, nil},
		{"record FILE", "history record", newHistoryCommand, nil},
		{"replay FILE", "history replay", newHistoryCommand, nil},
		{"events FILE", "history show", newHistoryCommand, acceptFlag("bad", "problems")},
		{"repair", "doctor --repair", newDoctorCommand, nil},
		{"rings", "status --keys", newStatusCommand, nil},
		{"tokens RING", "members --tokens", newMembersCommand, acceptRaw},
		{"diff MEMBER MEMBER", "views", newViewsCommand, acceptFlag("slack", "tolerance")},
		{"check", "status --all-views --fail-on=warning", newStatusCommand, func(c *cobra.Command) { acceptFormats(c, f) }},
	} {
		root.AddCommand(former.build(f))
	}
	if plan, _, err := root.Find([]string{"plan"}); err == nil {
		addFormerPlanActions(plan, f)
	}
}

// build returns a hidden copy of the successor that names it on stderr.
func (o formerCommand) build(f *factory) *cobra.Command {
	c := o.parent(f)
	for _, word := range strings.Fields(o.successor)[1:] {
		var err error
		if flag, isFlag := strings.CutPrefix(word, "--"); isFlag {
			name, value, _ := strings.Cut(flag, "=")
			err = c.Flags().Lookup(name).Value.Set(cmp.Or(value, "true")) // a default: it conflicts with no flag
		} else {
			c, _, err = c.Find([]string{word})
		}
		if err != nil {
			panic(err) // a mistake in the table
		}
	}
	c.Use, c.Hidden, c.Args = o.use, true, matchUsage
	c.Long = "This is an earlier name of ringctl " + o.successor + "."
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		f.out.message("%s is now ringctl %s", c.CommandPath(), o.successor)
		return run(c, args)
	}
	acceptDays(c)
	if o.adapt != nil {
		o.adapt(c)
	}
	return c
}

func acceptRaw(c *cobra.Command) {
	c.Flags().Bool("raw", true, "JSON, YAML and CSV always include every token")
}

// acceptFlag gives a flag its earlier name too.
func acceptFlag(former, current string) func(*cobra.Command) {
	return func(c *cobra.Command) {
		alias := *c.Flags().Lookup(current)
		alias.Name, alias.Shorthand = former, ""
		c.Flags().AddFlag(&alias)
	}
}

// acceptFormats lets --format take table and json, which are values of --output.
func acceptFormats(c *cobra.Command, f *factory) {
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		switch format := c.Flags().Lookup("format").Value; format.String() {
		case "table":
			return format.Set("")
		case "json":
			return errors.Join(format.Set(""), c.Flags().Set("output", "json"), f.out.parseFlags())
		}
		return nil
	}
}

// addFormerPlanActions lets plan take the actions of plan create directly.
func addFormerPlanActions(plan *cobra.Command, f *factory) {
	for action := range strings.FieldsSeq("forget activate deactivate lock unlock remove-partition remove-owner") {
		c := formerCommand{action + " RING ID...", "plan create", newPlanCommand, nil}.build(f)
		create := c.RunE
		c.RunE = func(c *cobra.Command, args []string) error { return create(c, append([]string{action}, args...)) }
		plan.AddCommand(c)
	}
}
