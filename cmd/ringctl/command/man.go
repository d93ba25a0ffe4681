package command

import (
	"bytes"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
)

func newManCommand(f *cli.Factory) *cobra.Command {
	dir := ""
	c := &cobra.Command{
		Use: "man", Short: "Print the manual page, or write all pages to a directory",
		Example: "  ringctl man | man -l -\n  ringctl man --dir /usr/local/share/man/man1",
		RunE: func(c *cobra.Command, _ []string) error {
			c.Root().DisableAutoGenTag = true
			c.Root().Long += "\n\n" + exitCodes()                // a manual page has no topics
			date := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC) // fixed, so that builds are reproducible
			header := &doc.GenManHeader{Title: "RINGCTL", Section: "1", Date: &date, Source: "ringctl", Manual: "ringctl manual"}
			if dir != "" {
				if err := os.MkdirAll(dir, 0o755); err != nil {
					return fmt.Errorf("write manual: %w", err)
				}
				return doc.GenManTree(c.Root(), header, dir)
			}
			var out bytes.Buffer
			if err := doc.GenMan(c.Root(), header, &out); err != nil {
				return fmt.Errorf("write manual: %w", err)
			}
			_, err := f.Env.Stdout.Write(out.Bytes())
			return err
		},
	}
	c.Flags().StringVar(&dir, "dir", "", "write one page per command to this `directory`")
	return cli.WithRules(c, cli.Unused(cli.ClusterFlags), cli.Unused(cli.FormatFlags))
}
