// Package release has the number of the release that this source is, or will become.
package release

import (
	"regexp"
	"strings"
)

// Number is also in the changelog, both charts and the Nomad job.
const Number = "0.9.0"

// untagged matches the versions that the go command makes up for a commit without a tag.
var untagged = regexp.MustCompile(`\d{14}-[0-9a-f]{12}`)

// Version returns the version of a program whose main module has a version: that of its tag, or else [Number].
func Version(module string) string {
	if strings.HasPrefix(module, "v") && !untagged.MatchString(module) {
		return module
	}
	return Number
}
