package gap

import (
	"cmp"
	"fmt"
)

// A summary names this many gaps with one cause, and with one code. The others are counted.
const (
	namedPerCause = 3
	namedPerCode  = 20
)

// Summary returns the texts that tell a user about gaps. It removes duplicates, because several jobs may report the
// same block, and stays short when an outage costs thousands of blocks.
func Summary(gaps []Gap) (texts []string) {
	type origin struct {
		code  Code
		cause string
	}
	var (
		seen     = map[string]bool{}
		byOrigin = map[origin]int{}
		byCode   = map[Code]int{}
		counted  = map[origin]int{}
		order    []origin // the keys of counted
	)
	for _, g := range gaps {
		if seen[g.Text] {
			continue
		}
		seen[g.Text] = true
		o := origin{g.Code, g.Cause}
		if byOrigin[o] < namedPerCause && byCode[g.Code] < namedPerCode {
			byOrigin[o]++
			byCode[g.Code]++
			texts = append(texts, g.Text)
			continue
		}
		if byOrigin[o] == 0 {
			o.cause = "" // a line for each of these would be as long as naming them
		}
		if counted[o] == 0 {
			order = append(order, o)
		}
		counted[o]++
	}
	for _, o := range order {
		texts = append(texts, fmt.Sprintf("%d more: %s", counted[o], cmp.Or(o.cause, o.code.String())))
	}
	return texts
}
