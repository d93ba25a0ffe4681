package assembly

import (
	"fmt"
	"runtime"
)

// VersionLine describes a build in one line.
func VersionLine(b BuildInfo) string {
	return fmt.Sprintf("tempod %s (revision %s, built %s, %s %s/%s)", b.Version, orUnknown(b.Revision), orUnknown(b.BuildDate), b.GoVersion, runtime.GOOS, runtime.GOARCH)
}

func orUnknown(s string) string {
	if s == "" {
		return "unknown"
	}
	return s
}

// BuildInfo is the response of /api/status/buildinfo.
type BuildInfo struct {
	Version   string `json:"version"`
	Revision  string `json:"revision"`
	Branch    string `json:"branch"`
	BuildDate string `json:"buildDate"`
	BuildUser string `json:"buildUser"`
	GoVersion string `json:"goVersion"`
}
