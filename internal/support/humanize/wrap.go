package humanize

import "strings"

// Wrap breaks a paragraph at its spaces into lines of at most width columns. A longer word gets a line of its own.
// columns measures a text; a terminal needs another measure than [unicode/utf8.RuneCountInString].
//
// The wrappers of the terminal libraries also break at hyphens, which would split names such as ingester-3 and flags
// such as --dry-run.
func Wrap(text string, width int, columns func(string) int) []string {
	words := strings.Fields(text)
	for i := range words {
		words[i] += " "
	}
	return Fill(words, width, width, columns)
}

// Fill is [Wrap] for a caller that decides where a line may end. It never breaks a part, and each part includes the
// spaces after it. The first line has a width of its own. Without parts, there are no lines.
func Fill(parts []string, first, others int, columns func(string) int) (lines []string) {
	line, width := "", first
	for _, part := range parts {
		if line != "" && columns(line+strings.TrimRight(part, " ")) > width {
			lines = append(lines, strings.TrimRight(line, " "))
			line, width = "", others
		}
		line += part
	}
	if line != "" {
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines
}
