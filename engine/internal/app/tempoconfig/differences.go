package tempoconfig

import (
	"fmt"
	"strings"
)

// unlike is part of each warning about behaviour that is not Tempo's. It stands between the key and the reason.
const unlike = ", unlike in Tempo: "

// namedKeys is the number of keys that a minor difference names.
const namedKeys = 2

// Differences returns a line for each way in which tempod will behave otherwise than Tempo, given the warnings of
// [Adapt]. A file with all of Tempo's defaults has dozens of keys with the same few reasons, so these share a line.
func Differences(warnings []string) (major, minor []string) {
	var reasons []string
	keys := map[string][]string{} // by reason
	for _, warning := range warnings {
		key, reason, isDifference := strings.Cut(warning, unlike)
		if !isDifference {
			continue
		}
		if keys[reason] == nil {
			reasons = append(reasons, reason)
		}
		keys[reason] = append(keys[reason], key)
	}
	isMinor := map[string]bool{}
	for _, f := range fates() {
		isMinor[f.reason] = isMinor[f.reason] || f.isMinor
	}
	for _, reason := range reasons {
		if isMinor[reason] {
			minor = append(minor, reason+": "+shortList(keys[reason]))
		} else {
			major = append(major, strings.Join(keys[reason], ";\n  ")+unlike+reason)
		}
	}
	return major, minor
}

// shortList names the first keys of some warnings.
func shortList(warnings []string) string {
	var names []string
	for _, warning := range warnings[:min(len(warnings), namedKeys)] {
		_, key, _ := strings.Cut(strings.TrimSuffix(warning, " has no effect"), ": ")
		names = append(names, key)
	}
	if more := len(warnings) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}
