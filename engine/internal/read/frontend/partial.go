package frontend

import (
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/ringctl/ringctl/engine/internal/support/gap"
)

// Grafana's data source reads the status of /api/v2/traces only. It would show any other partial
// result as a complete one, so those fail unless the request or its tenants allow them.
const (
	partialParam  = "partial"
	partialHeader = "X-Allow-Partial-Results"
)

// choosePartial applies the choice of the client, which is empty or a boolean.
func (s *session) choosePartial(choice string) error {
	if choice == "" {
		s.refusePartial = s.f.cfg.RefusePartial && !s.limits.allowPartial
		return nil
	}
	allow, err := strconv.ParseBool(choice)
	if err != nil {
		return badRequest("%s or %s is %q: want true or false", partialParam, partialHeader, choice)
	}
	s.refusePartial = !allow
	s.chosePartial = true
	return nil
}

// showsPartial marks a response whose status every client reads.
func (s *session) showsPartial() { s.refusePartial = s.refusePartial && s.chosePartial }

// refuses reports whether a gap fails a request that refuses partial results. A client that has said so itself may have
// no way to read the mark for the spans of another installation.
func (s *session) refuses(g gap.Gap) bool {
	return !g.Code.OnlyMarks() || (g.Code == gap.Elsewhere && s.chosePartial)
}

// checkComplete returns an error for a partial result that the client must not get.
func (s *session) checkComplete(r *result) error {
	missing := r.missing()
	gaps := r.Gaps()
	if !s.refusePartial || !slices.ContainsFunc(gaps, s.refuses) {
		return nil
	}
	s.countPartial(missing)
	code := codes.Unavailable
	advice := "retry"
	if slices.ContainsFunc(gaps, func(g gap.Gap) bool { return g.Code == gap.Limit }) { // a retry would reach it again
		code = codes.ResourceExhausted
		advice = "narrow the query"
	}
	return status.Errorf(code,
		"the result would be partial; %s, or accept a partial result with %s=true or the override "+
			"read.allow_partial_results. Missing: %s", advice, partialParam, briefMissing(missing))
}

// isUnusable reports whether a lookup has a gap that does more than mark it, or has a gap and no span.
func (r *result) isUnusable() bool {
	return slices.ContainsFunc(r.Missing, func(g gap.Gap) bool { return !g.Code.OnlyMarks() || len(r.Trace) == 0 })
}

// briefLength is the length up to which an error names further gaps. A partial result names all.
const briefLength = 300

// briefMissing names the first gaps, and counts the others.
func briefMissing(missing []string) string {
	n := min(len(missing), 1)
	for n < len(missing) && len(strings.Join(missing[:n+1], "; ")) <= briefLength {
		n++
	}
	if n == len(missing) {
		return joinMissing(missing)
	}
	return joinMissing(missing[:n]) + "; and " + strconv.Itoa(len(missing)-n) + " more"
}

// maxMissing bounds the text that names missing data in a header or an error.
const maxMissing = 2 << 10

func joinMissing(missing []string) string {
	text := strings.Join(missing, "; ")
	if len(text) > maxMissing {
		text = text[:maxMissing] + "…"
	}
	return validText(text)
}
