package command

import (
	"cmp"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/ringctl/ringctl/cmd/ringctl/internal/cli"
	"github.com/ringctl/ringctl/cmd/ringctl/render"
	"github.com/ringctl/ringctl/internal/support/release"
)

// buildInfo describes the binary: a document of kind Version.
type buildInfo struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"`
	Time     string `json:"time,omitempty"`
	Modified bool   `json:"modified,omitempty"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// version and revision are set by the linker in a release, which is built without the information of git.
var version, revision string

func readBuild() buildInfo {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	b := buildInfo{Version: cmp.Or(version, release.Version(info.Main.Version)), Revision: revision,
		Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Revision = s.Value
		case "vcs.time":
			b.Time = s.Value
		case "vcs.modified":
			b.Modified = s.Value == "true"
		}
	}
	return b
}

func newVersionCommand(f *cli.Factory) *cobra.Command {
	return cli.WithRules(&cobra.Command{
		Use: "version", Short: "Print the version",
		Example: "  ringctl version\n  ringctl version -o json",
		RunE: func(*cobra.Command, []string) error {
			b := readBuild()
			t := &render.Table{Columns: []render.Column{{Title: "VERSION"}, {Title: "REVISION"}, {Title: "GO"}, {Title: "PLATFORM"}}}
			t.Add(b.Version, b.Revision, b.Go, b.Platform)
			return f.Out.Print(&render.Document{Kind: "Version", Data: b, Table: t, Names: []string{b.Version}})
		},
	}, cli.Unused(cli.ClusterFlags))
}
