package topology

import (
	"maps"
	"regexp"
	"strings"
)

// Placeholder stands for an ID or a literal in the name of an operation. Unlike {id} or :id, no route contains it.
const Placeholder = "<_>"

const (
	uuid = `[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}`
	// idWord matches numbers, hexadecimal IDs, and words with four digits in a row or with digits in three places.
	// Words such as v2, sha256 and Base64Decode are names.
	idWord = `[0-9]+|[0-9a-fA-F]{8,}|[0-9A-Za-z]*(?:[0-9]{4}|(?:[0-9]+[A-Za-z]+){2}[0-9])[0-9A-Za-z]*`
	quoted = `'[^']*'`
	query  = `\?[\w%.-]+=\S*`
	value  = `(?:` + uuid + `|` + idWord + `|` + quoted + `|` + query + `)`
)

var (
	startsWithValue = regexp.MustCompile(`^(?:` + uuid + `|` + quoted + `|` + query + `)`)
	isID            = regexp.MustCompile(`^(?:` + idWord + `)$`)
	valueList       = regexp.MustCompile(Placeholder + `(?:, ?` + Placeholder + `)+`)
	probe           = regexp.MustCompile(`(?i)(^|[ /._-])(health(z|y|[_-]?check)?|ready|readyz|readiness|livez|` +
		`liveness|alive|ping|metrics|prometheus)($|[/.])`)
	deliversMetrics = regexp.MustCompile(`^(HTTP )?(POST|PUT|PATCH|DELETE) .*(?i:metrics|prometheus)`)
)

// Fold replaces the IDs and literals in a span name: "GET /users/42" becomes "GET /users/<_>". A name that occurs
// once has no history, but its operation has one.
func Fold(name string) string {
	if !strings.ContainsAny(name, "0123456789'=") {
		return name
	}
	var out strings.Builder
	for rest := name; rest != ""; {
		n, isValue := nextToken(rest)
		if isValue {
			out.WriteString(Placeholder)
		} else {
			out.WriteString(rest[:n])
		}
		rest = rest[n:]
	}
	if strings.Contains(out.String(), Placeholder+",") {
		return valueList.ReplaceAllLiteralString(out.String(), Placeholder)
	}
	return out.String()
}

// nextToken returns the length of the first word, literal or byte of a text. It avoids the regular expressions for
// ordinary words, because the name of every sampled span is folded.
func nextToken(text string) (n int, isValue bool) {
	const shortestID, uuidHead = 5, 8
	digits := 0
	for ; n < len(text); n++ {
		if c := text[n]; c >= '0' && c <= '9' {
			digits++
		} else if (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') {
			break
		}
	}
	if text[0] == '\'' || text[0] == '?' || (n == uuidHead && strings.HasPrefix(text[n:], "-")) {
		if literal := startsWithValue.FindString(text); literal != "" {
			return len(literal), true
		}
	}
	return max(n, 1), digits > 0 && (digits == n || (n >= shortestID && isID.MatchString(text[:n])))
}

// IsFolded reports whether the name of an operation stands for several span names.
func IsFolded(operation string) bool { return strings.Contains(operation, Placeholder) }

// Pattern returns a regular expression for the span names of a folded operation.
func Pattern(operation string) string {
	const values = `(?:(?:` + value + `(?:, ?)?)+|` + Placeholder + `)`
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(operation), Placeholder, values) + "$"
}

// Families returns the folded operations that stand for many of some distinct names, with the number of their names.
// A few names that differ in a number, such as "step 1" and "step 2", are operations of their own.
func Families(names []string) map[string]int {
	const leastNames = 20
	families := map[string]int{}
	for _, name := range names {
		families[Fold(name)]++
	}
	maps.DeleteFunc(families, func(_ string, n int) bool { return n < leastNames })
	return families
}

// IsProbe reports whether an operation is a health check or a scrape, which goes on when a service does no work.
// A request that delivers metrics, such as POST /v1/metrics, is work.
func IsProbe(operation string) bool {
	return probe.MatchString(operation) && !deliversMetrics.MatchString(operation)
}
