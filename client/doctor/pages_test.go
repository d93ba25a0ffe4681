package doctor_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
	"github.com/ringctl/ringctl/internal/testing/script"
)

const indexIntroduction = "# What ringctl doctor looks for\n\n" +
	"Each finding of `ringctl doctor` has the ID of a rule. The page of the rule says what is wrong and what\n" +
	"to do, and rules with the same cause share a page. `ringctl explain finding RULE` prints the text of one\n" +
	"rule in a terminal. In the commands, replace words in capitals, such as RING and INSTANCE, with the names\n" +
	"from your finding.\n\n" +
	"The IDs never change. `ringctl doctor -o json` has them in the field `rule`.\n\n" +
	"| rule | severity | meaning |\n|---|---|---|\n"

// joinedPage is an entry of joined_pages.txt.
type joinedPage struct {
	ids                 []string
	title, introduction string
}

func readJoinedPages(t *testing.T) (pages []joinedPage) {
	t.Helper()
	text, err := os.ReadFile("joined_pages.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range strings.Split(string(text), "\n== ")[1:] {
		lines := strings.SplitN(entry, "\n", 3)
		introduction := strings.Join(strings.Fields(lines[2]), " ")
		pages = append(pages, joinedPage{strings.Fields(lines[0]), lines[1], introduction})
	}
	return pages
}

// section returns the part of the page that is about one rule. Links lead straight to a section, so it keeps every
// paragraph whole, and leaves out only the paragraphs that the introduction has.
func (p *joinedPage) section(r *doctor.Rule) string {
	why := slices.DeleteFunc(strings.Split(r.Why, "\n\n"), func(paragraph string) bool {
		return strings.Contains(p.introduction, paragraph)
	})
	return fmt.Sprintf("\n## %s\n\n%s: %s.\n\n%s\n\n**What to do.** %s\n",
		r.ID, r.Severity, r.Title, strings.Join(why, "\n\n"), r.Cure)
}

// wantedPages returns the files of docs/doctor. Findings and alerts name a file for each rule, so a rule on the page
// of another rule has a file that points there.
func wantedPages(t *testing.T) map[string]string {
	t.Helper()
	pages, rules, links := map[string]string{}, map[string]*doctor.Rule{}, map[string]string{}
	for _, r := range doctor.Rules() {
		rules[r.ID], links[r.ID], pages[doctor.Page(r.ID)] = &r, path.Base(doctor.Page(r.ID)), r.Text()
	}
	for _, p := range readJoinedPages(t) {
		file, text := doctor.Page(p.ids[0]), fmt.Sprintf("# %s\n\n%s\n", p.title, p.introduction)
		for _, id := range p.ids {
			if rules[id] == nil || strings.Contains(links[id], "#") {
				t.Fatalf("joined_pages.txt: got %q, want the ID of a rule that is on no other page", id)
			}
			text += p.section(rules[id])
			links[id] = path.Base(file) + "#" + id
			pages[doctor.Page(id)] = fmt.Sprintf("# %s\n\nSee [%s](%s).\n", id, p.title, links[id])
		}
		pages[file] = text
	}
	recipe := regexp.MustCompile(`docs/(recipes/[a-z-]+\.md)`) // a path in a terminal, and a link on a page
	for file, text := range pages {
		pages[file] = recipe.ReplaceAllString(text, "[$0](../$1)")
	}
	index := indexIntroduction
	for _, r := range doctor.Rules() {
		index += fmt.Sprintf("| [%s](%s) | %s | %s |\n", r.ID, links[r.ID], r.Severity, r.Title)
	}
	pages["docs/doctor/README.md"] = index
	return pages
}

// TestPages compares the pages under docs/doctor with the table; -rewrite writes them.
func TestPages(t *testing.T) {
	root, pages := filepath.Join("..", ".."), wantedPages(t)
	for name, want := range pages {
		file := filepath.Join(root, filepath.FromSlash(name))
		if script.Updating() {
			if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		got, err := os.ReadFile(file)
		if err != nil || string(got) != want {
			t.Errorf("%s differs from the table of rules (go test ./client/doctor -rewrite writes it): %v", name, err)
		}
	}
	files, err := filepath.Glob(filepath.Join(root, "docs", "doctor", "*.md"))
	if err != nil || len(files) != len(pages) {
		t.Errorf("%d files for %d rules and an index: %v", len(files), len(pages)-1, err)
	}
}
