package docs_test

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/doctor"
)

// pointer matches a file that only keeps an address alive. docs/site/collect.py turns such a file into a redirect.
var pointer = regexp.MustCompile(`^# .*\n\nSee \[.*\]\((.*)\)\.\n$`)

// textAt returns the page or the section that a reader finds at an address below docs, or "" if there is none.
func textAt(pages map[string]string, address string) string {
	file, anchor, _ := strings.Cut(address, "#")
	text := pages[file]
	if m := pointer.FindStringSubmatch(text); m != nil {
		return textAt(pages, path.Join(path.Dir(file), m[1]))
	}
	if anchor == "" {
		return text
	}
	for _, at := range heading.FindAllStringSubmatchIndex(text, -1) {
		if anchorOf(text[at[2]:at[3]]) == anchor {
			section, _, _ := strings.Cut(text[at[0]:], "\n"+text[at[0]:at[2]]) // up to the next heading of its level
			return section
		}
	}
	return ""
}

// printed has the addresses that the programs and charts of this release and the previous one print, with phrases that
// their readers look for. If you move such a text, leave a pointer.
var printed = map[string][]string{
	"decisions/0001-queriers-in-a-ring.md": {"Each querier registers in a ring"},
	"formats/history.md":                   {"history"},
	"recipes/guard.md":                     {"helm install ringctl"},
	"recipes/replication-factor.md":        {"replication_factor", "factor-change"},
	"recipes/ringctl.md":                   stepsOfChanges,
	"recipes/scripts.md":                   {"Remove dead entries regularly"},
}

var stepsOfChanges = []string{"`kvstore`", "mode: accept", "cluster_labels_accepted", "zone_awareness_enabled"}

// releasedAlerts have a runbook_url that ends in operations.md and their name.
const releasedAlerts = `TempodBackupOld TempodBucketShared TempodBucketWorkStalled TempodCannotServe
	TempodCertificateExpires TempodCompactionFails TempodDiskFillsUp TempodInstanceUnhealthy TempodKeepsTooLittle
	TempodOverridesInvalid TempodPartialResults TempodQueriesFail TempodReplicaFails TempodReplicasDiffer
	TempodSpansRejected TempodUploadsStalled TempodWritesFail TempodWritesRefused`

func TestPrintedAddressesLeadToTheirText(t *testing.T) {
	pages := documents(t)
	check := func(address string, phrases ...string) {
		text := textAt(pages, address)
		for _, phrase := range phrases {
			if !strings.Contains(text, phrase) {
				t.Errorf("docs/%s: got %d bytes without %q, want that text", address, len(text), phrase)
			}
		}
	}
	for address, phrases := range printed {
		check(address, phrases...)
	}
	for alert := range strings.FieldsSeq(releasedAlerts) {
		check("operations.md#"+strings.ToLower(alert), alert+"\n\n")
	}
	for _, r := range doctor.Rules() { // a rule is never removed, so these include the released rules
		check("doctor/"+r.ID+".md", r.ID, r.Title)
	}
}

func TestEveryPageIsInAnIndex(t *testing.T) {
	pages, listed := documents(t), map[string]bool{"README.md": true, "../README.md": true}
	for _, index := range []string{"README.md", "development/README.md", "doctor/README.md"} {
		for _, m := range link.FindAllStringSubmatch(pages[index], -1) {
			listed[path.Join(path.Dir(index), m[1])] = true
		}
	}
	for page, text := range pages {
		if !listed[page] && !pointer.MatchString(text) {
			t.Errorf("got no link to %s, want one in docs/README.md or docs/development/README.md", page)
		}
	}
}
