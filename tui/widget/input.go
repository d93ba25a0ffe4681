package widget

import (
	"cmp"
	"sort"
	"strings"
)

// Input is an editable line of text with history and completion.
type Input struct {
	text    []rune
	at      int
	history []string
	back    int
	// Complete returns the candidates for the current word, given the text before
	// the cursor. It can be nil.
	Complete func(before string) []string
	// Suggest replaces Complete for words that need not follow a space, also inside the text. It returns the choices
	// for the bytes from start to the cursor.
	Suggest func(before string) (start int, choices []string)
	// Limit bounds the characters of the text; 0 is 512.
	Limit      int
	choices    []string
	choice     int
	head, stem string // the text before the word that is completed, and that word
}

// Reset replaces the text and offers completions for it.
func (in *Input) Reset(text string) {
	in.text = []rune(text)
	in.at, in.back = len(in.text), 0
	in.suggest()
}

// Value returns the text.
func (in *Input) Value() string { return string(in.text) }

// Cursor returns the column of the cursor.
func (in *Input) Cursor() int { return Width(string(in.text[:in.at])) }

// Choices returns the available completions and the index of the selected one, or
// -1.
func (in *Input) Choices() ([]string, int) { return in.choices, in.choice }

// Remember adds the current text to the history.
func (in *Input) Remember() {
	v := in.Value()
	if v == "" || len(in.history) > 0 && in.history[len(in.history)-1] == v {
		return
	}
	in.history = append(in.history, v)
	if len(in.history) > 50 {
		in.history = in.history[1:]
	}
}

// HandleKey edits the line. text is the character that the key types, if any.
func (in *Input) HandleKey(key, text string) {
	if key != "tab" && key != "shift+tab" {
		defer in.suggest()
	}
	switch key {
	case "left", "ctrl+b":
		in.at = max(in.at-1, 0)
	case "right", "ctrl+f":
		in.at = min(in.at+1, len(in.text))
	case "home", "ctrl+a":
		in.at = 0
	case "end", "ctrl+e":
		in.at = len(in.text)
	case "backspace", "ctrl+h":
		in.erase(max(in.at-1, 0))
	case "delete":
		if in.at < len(in.text) {
			in.at++
			in.erase(in.at - 1)
		}
	case "ctrl+w":
		in.erase(in.wordStart())
	case "ctrl+u":
		in.erase(0)
	case "up":
		in.recall(1)
	case "down":
		in.recall(-1)
	case "tab":
		in.complete(1)
	case "shift+tab":
		in.complete(-1)
	default:
		in.insert(text)
	}
}

// insert adds text at the cursor, without control characters.
func (in *Input) insert(text string) {
	for _, r := range text {
		if hidden(r) || len(in.text) >= cmp.Or(in.Limit, 512) {
			continue
		}
		in.text = append(in.text[:in.at], append([]rune{r}, in.text[in.at:]...)...)
		in.at++
	}
}

func (in *Input) erase(from int) {
	in.text = append(in.text[:from], in.text[in.at:]...)
	in.at = from
}

func (in *Input) wordStart() int {
	i := in.at
	for i > 0 && in.text[i-1] == ' ' {
		i--
	}
	for i > 0 && in.text[i-1] != ' ' {
		i--
	}
	return i
}

// recall moves through the history.
func (in *Input) recall(step int) {
	in.back = max(min(in.back+step, len(in.history)), 0)
	text := ""
	if in.back > 0 {
		text = in.history[len(in.history)-in.back]
	}
	in.text = []rune(text)
	in.at = len(in.text)
}

// suggest updates the completions for the current text.
func (in *Input) suggest() {
	in.choices, in.choice = nil, -1
	if in.Suggest != nil {
		before := string(in.text[:in.at])
		start, choices := in.Suggest(before)
		in.head, in.stem, in.choices = before[:start], before[start:], choices
		return
	}
	if in.Complete == nil || in.at != len(in.text) {
		return
	}
	before := in.Value()
	start := strings.LastIndexByte(before, ' ') + 1
	in.head, in.stem = before[:start], before[start:]
	for _, c := range in.Complete(before) {
		if strings.HasPrefix(c, in.stem) {
			in.choices = append(in.choices, c)
		}
	}
	sort.Strings(in.choices)
}

// complete inserts the common prefix of all choices, then one choice after the
// other.
func (in *Input) complete(step int) {
	if in.choices == nil {
		in.suggest()
	}
	if len(in.choices) == 0 {
		return
	}
	common := commonPrefix(in.choices)
	if in.choice < 0 && common != in.stem && strings.Contains(common, in.stem) && len(in.choices) > 1 {
		in.replaceWord(common)
		in.stem = common
		return
	}
	in.choice = (in.choice + step + len(in.choices)) % len(in.choices)
	if in.choice < 0 {
		in.choice = 0
	}
	in.replaceWord(in.choices[in.choice])
	if len(in.choices) == 1 { // the only choice is complete
		in.insert(" ")
		in.suggest()
	}
}

func (in *Input) replaceWord(word string) {
	in.text = append([]rune(in.head+word), in.text[in.at:]...)
	in.at = len([]rune(in.head + word))
}

func commonPrefix(words []string) string {
	prefix := words[0]
	for _, w := range words[1:] {
		for !strings.HasPrefix(w, prefix) {
			prefix = prefix[:len(prefix)-1]
		}
	}
	return strings.ToValidUTF8(prefix, "") // without the start of a character
}

// Offset returns the byte offset of the cursor.
func (in *Input) Offset() int { return len(string(in.text[:in.at])) }
