package render

import (
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

var (
	// lead matches the start of a line that its continuations are aligned with: an indentation, and a bullet, a label
	// or the first of two columns.
	lead = regexp.MustCompile(`^ *(- |\d\. |\[\w+\] |[a-z]{2,8}: +|\S.{0,40}?\S  +)?`)
	// word matches a word with the spaces after it.
	word = regexp.MustCompile(`\S+ *`)
	// shellWord is word for a command, in which quotes may hold spaces.
	shellWord = regexp.MustCompile(`('[^']*'|"[^"]*"|\S)+ *`)
	// command matches a suggested command, up to the punctuation of the sentence around it.
	command = regexp.MustCompile(`\(?\b(ringctl|kubectl|helm|tempod) ('[^']*'|"[^"]*"|[^,;.:)]|[,;.:)]\S)*[,;.:)]? *`)
	// onlyCommand matches the lead of a line that has nothing but a command.
	onlyCommand = regexp.MustCompile(`^ *(fix|run): +$`)
)

// Wrap breaks the lines of a text that are wider than a terminal, unless width is 0. Colors do not count as width.
//
// The first half of a command is often a valid command with another meaning, for example without the flag that selects
// the cluster. So a command is broken only with a backslash, and one within a sentence is not broken at all.
func Wrap(text string, width int) string {
	if width <= 0 {
		return text
	}
	lines := strings.Split(text, "\n")
	for n, line := range lines {
		if ansi.StringWidth(line) > width {
			lines[n] = wrapLine(line, width, words)
		}
	}
	return strings.Join(lines, "\n")
}

func wrapLine(line string, width int, split func(string) []string) string {
	head := lead.FindString(ansi.Strip(line))
	indent, end := ansi.StringWidth(head), "\n"
	if indent > width/2 {
		indent = len(underIndent) + len(head) - len(strings.TrimLeft(head, " "))
	}
	body := strings.TrimLeft(line, " ")
	parts := split(body)
	if onlyCommand.MatchString(head) {
		parts, end, width = shellWord.FindAllString(body, -1), " \\\n", width-2
	}
	margin := line[:len(line)-len(body)]
	lines := humanize.Fill(parts, width-len(margin), width-indent, ansi.StringWidth)
	return margin + strings.Join(lines, end+strings.Repeat(" ", indent))
}

// WrapHelp fits a help text into a terminal. It fills again the paragraphs that have a line that is too wide, and it
// leaves examples whole.
func WrapHelp(text string, width int) string {
	if width <= 0 {
		return text
	}
	isProse := func(line string) bool { return line != "" && line[0] != ' ' }
	plain := func(line string) []string { return word.FindAllString(line, -1) }
	var out []string
	for lines := strings.Split(text, "\n"); len(lines) > 0; {
		n, tooWide := 1, ansi.StringWidth(lines[0]) > width
		for ; n < len(lines) && isProse(lines[0]) && isProse(lines[n]); n++ {
			tooWide = tooWide || ansi.StringWidth(lines[n]) > width
		}
		switch first := strings.TrimSpace(lines[0]); {
		case !tooWide, !isProse(lines[0]) && strings.Contains(first, "ringctl ") && !strings.Contains(first, "  "):
			out = append(out, lines[:n]...)
		case isProse(lines[0]):
			out = append(out, humanize.Wrap(strings.Join(lines[:n], " "), width, ansi.StringWidth)...)
		default:
			out = append(out, wrapLine(lines[0], width, plain))
		}
		lines = lines[n:]
	}
	return strings.Join(out, "\n")
}

// words splits a text where a line may end. Each part keeps the spaces after it.
func words(text string) (parts []string) {
	from := 0
	for _, at := range command.FindAllStringIndex(text, -1) {
		if at[0] > 0 && text[at[0]-1] != ' ' {
			continue // the end of a name
		}
		parts = append(append(parts, word.FindAllString(text[from:at[0]], -1)...), text[at[0]:at[1]])
		from = at[1]
	}
	return append(parts, word.FindAllString(text[from:], -1)...)
}
