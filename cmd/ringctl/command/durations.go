package command

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

// acceptDays lets every duration flag of c and its subcommands take days and weeks.
func acceptDays(c *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() != "duration" {
			return
		}
		f.Value = longDuration{f.Value}
		if f.DefValue == "0s" {
			f.DefValue = "0" // the help hides "0s" only for the type of pflag
		}
	})
	for _, sub := range c.Commands() {
		acceptDays(sub)
	}
}

// longDuration converts days and weeks for the value of a flag that knows only hours.
type longDuration struct{ pflag.Value }

// Set implements pflag.Value.
func (v longDuration) Set(text string) error {
	d, err := humanize.ParseDuration(text)
	if err == nil {
		return v.Value.Set(d.String())
	}
	if v.Value.Set(text) == nil { // the flag takes more than durations
		return nil
	}
	return err
}
