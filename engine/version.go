package engine

import (
	"runtime"
	"runtime/debug"

	"github.com/ringctl/ringctl/internal/support/release"
)

// Version, Revision and BuildDate are set by the release build.
var (
	Version   = "dev"
	Revision  = ""
	BuildDate = ""
)

func buildInfo() BuildInfo {
	b := BuildInfo{Version: Version, Revision: Revision, BuildDate: BuildDate, GoVersion: runtime.Version()}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	if b.Version == "dev" {
		b.Version = release.Version(info.Main.Version)
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision" && b.Revision == "":
			b.Revision = s.Value
		case s.Key == "vcs.time" && b.BuildDate == "":
			b.BuildDate = s.Value
		}
	}
	return b
}
