package tempoconfig

import (
	_ "embed" // fates.txt
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
)

//go:embed fates.txt
var fatesText string

// The kinds of fates. fates.txt explains them.
const (
	ignored      = "ignored"
	unused       = "unused"
	differs      = "differs"
	differsIfSet = "differs if set"
	refused      = "refused"
)

// fate describes the handling of a key of Tempo that does not take effect.
type fate struct {
	kind, reason string
	except       string // a value that is not refused
	isMinor      bool
}

// fates holds the fate of each key.
var fates = sync.OnceValue(func() map[string]*fate {
	all, names := map[string]*fate{}, map[string]string{}
	var current *fate
	for line := range strings.SplitSeq(fatesText, "\n") {
		line = os.Expand(strings.TrimRight(line, "\r"), func(name string) string { return names[name] })
		switch name, value, defines := strings.Cut(line, " = "); {
		case line == "" || line[0] == '#':
		case defines:
			names[name] = value
		case line[0] != ' ':
			current = new(fate)
			line, current.isMinor = strings.CutPrefix(line, "minor ")
			current.kind, current.reason, _ = strings.Cut(line, ": ")
			current.kind, current.except, _ = strings.Cut(current.kind, " unless ")
		default:
			for _, key := range expand(strings.Fields(line)...) {
				all[key] = current
			}
		}
	}
	return all
})

// expand replaces braces as a shell does.
func expand(patterns ...string) (keys []string) {
	for _, pattern := range patterns {
		before, rest, found := strings.Cut(pattern, "{")
		if !found {
			keys = append(keys, pattern)
			continue
		}
		choices, after := cutChoices(rest)
		for _, choice := range choices {
			keys = append(keys, expand(before+choice+after)...)
		}
	}
	return keys
}

// cutChoices divides the text after an opening brace into its choices and what follows the closing one.
func cutChoices(text string) (choices []string, after string) {
	depth, from := 0, 0
	for i, c := range text {
		switch {
		case c == '{':
			depth++
		case c == ',' && depth == 0:
			choices, from = append(choices, text[from:i]), i+1
		case c == '}' && depth == 0:
			return append(choices, text[from:i]), text[i+1:]
		case c == '}':
			depth--
		}
	}
	panic("fates.txt: no closing brace in " + text)
}

// sections holds the blocks of Tempo that contain a key with a fate.
var sections = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for key := range fates() {
		for i := range key {
			if key[i] == '.' {
				all[key[:i]] = true
			}
		}
	}
	return all
})

// namesBelow returns the names of the keys in a block that only Tempo has. The prefix ends with a dot.
func namesBelow(prefix string) (names []string) {
	keys := slices.Collect(maps.Keys(fates()))
	for _, renamed := range renamedKeys {
		keys = append(keys, renamed[0])
	}
	for _, key := range keys {
		if rest, ok := strings.CutPrefix(key, prefix); ok {
			name, _, _ := strings.Cut(rest, ".")
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
