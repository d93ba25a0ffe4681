package doctor

import (
	_ "embed"
	"strings"
	"sync"
)

//go:embed pages.txt
var pagesFile string

// ruleText has [Rule].Why and [Rule].Cure.
type ruleText struct{ why, cure string }

var ruleTexts = sync.OnceValue(func() map[string]ruleText {
	unwrap := strings.NewReplacer("\n\n", "\n\n", "\n", " ") // keeps the paragraphs
	texts := map[string]ruleText{}
	for _, entry := range strings.Split(strings.ReplaceAll(pagesFile, "\r", ""), "\n== ")[1:] {
		id, text, _ := strings.Cut(strings.TrimSpace(entry), "\n")
		why, cure, _ := strings.Cut(text, "\n--\n")
		texts[id] = ruleText{unwrap.Replace(why), unwrap.Replace(cure)}
	}
	return texts
})

// withTexts completes rules with their entries in pages.txt.
func withTexts(rules []Rule) []Rule {
	for i := range rules {
		text := ruleTexts()[rules[i].ID]
		rules[i].Why, rules[i].Cure = text.why, text.cure
	}
	return rules
}
