package explorepage

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/ringctl/ringctl/internal/spans/trace"
	"github.com/ringctl/ringctl/internal/spans/traceql"
	"github.com/ringctl/ringctl/internal/tracing/explore"
	"github.com/ringctl/ringctl/internal/tracing/tracetree"
)

// routeName handles a text in the search field that is no valid query. A name can look like anything, so the stored
// names decide. The text is the first of these that fits: a service, an operation, a trace ID, a part of a service, and
// a part of an operation. If none does, a text that wants to be TraceQL gets its error.
func (v *view) routeName(ctx context.Context) error {
	text := strings.TrimSpace(v.Get("q"))
	if _, err := traceql.Parse(text); v.View() != "traces" || text == "" || err == nil {
		return nil
	}
	bare := cmp.Or(strings.TrimFunc(text, isWrapping), text)
	id, isID := pastedTraceID(bare)
	services, err := v.listValues(ctx, "resource.service.name", "", listedServices)
	found := false
	for _, name := range slices.Compact([]string{text, bare}) {
		if err == nil && !found {
			found, err = v.routeWholeName(ctx, name, services)
		}
	}
	switch {
	case found:
		return nil
	case err == nil && v.routeShortID(ctx, bare):
		return nil
	case isID: // a lookup may work while other queries fail
		v.set("view", "trace", "id", id.String(), "q", "")
		return nil
	case err != nil:
		return err
	}
	part := strings.ToLower(tracetree.Line(bare))
	if slices.ContainsFunc(services, func(s string) bool { return strings.Contains(strings.ToLower(s), part) }) {
		v.set("view", "", "q", "", "filter", bare)
		return nil
	}
	query := "{ name =~ " + strconv.Quote("(?is).*"+regexp.QuoteMeta(bare)+".*") + " }"
	if looksLikeQuery.MatchString(text) {
		if names, err := v.listValues(ctx, "name", query, 1); err != nil || len(names) == 0 {
			return err
		}
	}
	v.nameQuery = query
	return nil
}

// routeShortID opens the trace that some hexadecimal digits stand for, and reports whether there is one. They may be a
// trace ID without its leading zeros, the short ID of a list, the ID of a span, or a word such as "feed".
func (v *view) routeShortID(ctx context.Context, text string) bool {
	if len(text) >= 2*len(trace.ID{}) {
		return false
	}
	if id, err := trace.ParseID(text); err == nil && v.hasTrace(ctx, id) {
		v.set("view", "trace", "id", id.String(), "q", "")
		return true
	}
	var ids []string
	_ = v.withinLimit(func(r explore.Range) (err error) { // the text may still be a name
		ids, err = explore.FindID(ctx, v.api, r, text)
		return err
	})
	if len(ids) == 1 {
		v.set("view", "trace", "id", ids[0], "q", "")
		if !strings.Contains(ids[0], strings.ToLower(strings.TrimRight(text, "…~"))) {
			v.set("span", strings.ToLower(text))
		}
	} else if len(ids) > 1 {
		v.nameQuery = `{ trace:id = "` + strings.Join(ids, `" || trace:id = "`) + `" }`
	}
	return len(ids) > 0
}

const listedServices = 5000

// routeWholeName opens the service or the traces of the operation with a name, and reports whether there is one.
func (v *view) routeWholeName(ctx context.Context, name string, services []string) (bool, error) {
	label := tracetree.Line(name)
	at := slices.Index(services, label)
	if at < 0 {
		at = slices.IndexFunc(services, func(s string) bool { return strings.EqualFold(strings.TrimSpace(s), label) })
	}
	if at < 0 && len(services) == listedServices { // the list is incomplete
		own, err := v.listValues(ctx, "resource.service.name", explore.Scope{Service: label}.Filter(), 1)
		if err != nil {
			return false, err
		}
		services, at = own, len(own)-1
	}
	if at >= 0 {
		v.set("view", "", "q", "", "id", "", "filter", "", "service", services[at])
		return true, nil
	}
	query := explore.Scope{Operation: label}.Filter()
	operations, err := v.listValues(ctx, "name", query, 1)
	if len(operations) > 0 {
		v.nameQuery = query
	}
	return len(operations) > 0, err
}

// listValues lists values of an attribute in the spans that match a filter, as results show them.
func (v *view) listValues(ctx context.Context, attribute, filter string, limit int) (texts []string, err error) {
	err = v.withinLimit(func(r explore.Range) error {
		list, err := explore.Tags(ctx, v.placed(),
			explore.TagsRequest{Attribute: attribute, Query: filter, Range: r, Limit: limit})
		if err != nil {
			return err
		}
		for _, tag := range list.Tags {
			texts = append(texts, tag.Text)
		}
		return nil
	})
	return texts, err
}

func (v *view) hasTrace(ctx context.Context, id trace.ID) bool {
	found, err := v.api.Lookup(ctx, id)
	return err == nil && len(found.OTLP) > 0
}

// isWrapping reports the characters that come along when a text is copied from a log, from JSON or from a chat.
func isWrapping(r rune) bool {
	return unicode.IsSpace(r) || unicode.In(r, unicode.Cf, unicode.Quotation_Mark) || strings.ContainsRune("`,;", r)
}

// idForms find a trace ID in a text. Their groups together are its digits.
var idForms = []*regexp.Regexp{
	// The header of Jaeger, the header b3, or the ID alone.
	regexp.MustCompile(`(?i)^(?:[a-z][\w-]*"?\s*[:=]\s*"?)?([0-9a-f]{16,32})(?:[:-][0-9a-f]{1,16}(?:[:-]\w+)*)?$`),
	// A traceparent, a link or a line of a log.
	regexp.MustCompile(`(?i)(?:^|[^0-9a-z])([0-9a-f]{32})(?:$|[^0-9a-z])`),
	// AWS X-Ray.
	regexp.MustCompile(`(?i)\b1-([0-9a-f]{8})-([0-9a-f]{24})\b`),
	// A UUID.
	regexp.MustCompile(`(?i)^([0-9a-f]{8})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{12})$`),
}

// labelledID finds the trace ID in a line of a log, which may also have a request ID of the same form.
var labelledID = regexp.MustCompile(`(?i)trace[_. -]?id\\?["']?\s*[:=]\s*\\?["']?([0-9a-f]{16,32})(?:$|[^0-9a-z-])`)

func pastedTraceID(text string) (trace.ID, bool) {
	if groups := labelledID.FindStringSubmatch(text); groups != nil {
		id, err := trace.ParseID(groups[1])
		return id, err == nil
	}
	isJSON := json.Valid([]byte(text))
	isBrokenQuery := strings.HasPrefix(text, "{ ") && !isJSON
	for _, form := range idForms {
		if groups := form.FindStringSubmatch(text); groups != nil && !isBrokenQuery {
			id, err := trace.ParseID(strings.Join(groups[1:], ""))
			return id, err == nil
		}
	}
	return trace.ID{}, false
}

// looksLikeQuery matches what wants to be TraceQL. A route such as /users/{id} is a name.
var looksLikeQuery = regexp.MustCompile(`(^|[^/])\{|[=<>~|]|^\(| (?i:like) `)
