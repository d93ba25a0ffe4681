package ringadmin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// changePage shows a plan before its button, as a command does before its prompt, and afterwards its result.
type changePage struct {
	layout
	Heading, Back string
	Plan          *client.Plan
	Checks        []checkRow
	// Seen identifies the plan, and Reason is the one that was typed before.
	Seen, Reason string
	// Everywhere is the address of the form that also removes the other entries of a process; "" if it has none.
	Everywhere string
	Err        *ringapi.Error
	Result     *client.Result
}

type checkRow struct {
	client.Check
	Class string
}

// withForms returns the handlers of a page whose address or body may name a change.
func (c *Console) withForms(title string, read formReader, page http.HandlerFunc) (get, post http.HandlerFunc) {
	get = func(w http.ResponseWriter, r *http.Request) {
		// Another process behind the same address does not know the result. It shows the ring, which has the change.
		made, isResult := c.results.find(r.URL.Query().Get("result"))
		switch q, err := read(r.URL.Query()); {
		case isResult:
			c.showResult(w, r, title, made)
		case err != nil:
			c.fail(w, r, title, err)
		case q == nil:
			page(w, r)
		case !c.auth.enabled():
			c.fail(w, r, title, errDisabled)
		default:
			c.showForm(w, r, title, q, nil)
		}
	}
	return get, func(w http.ResponseWriter, r *http.Request) { c.submit(w, r, title, read) }
}

// showForm shows the plan of a request as it is now, with the reason why its last submission failed, if any.
func (c *Console) showForm(w http.ResponseWriter, r *http.Request, title string, q *request, failure error) {
	var p *client.Plan
	err := c.lookWith(r.Context(), func(ctx context.Context, cl *client.Client) (err error) {
		p, err = q.steps[0](ctx, cl, nil) // a form has only one part
		return err
	})
	if err != nil {
		c.fail(w, r, title, cmp.Or(failure, refusalOf(err, q.key, q.subject)))
		return
	}
	page, status := c.changePageOf(r, title, q, p), http.StatusOK
	if failure != nil {
		page.Err = ringapi.AsError(failure)
		status = ringapi.StatusOf(page.Err.Code).HTTP
	}
	c.render(w, status, "change.html", page)
}

// showResult shows a change that has been made.
func (c *Console) showResult(w http.ResponseWriter, r *http.Request, title string, made shownResult) {
	page := c.changePageOf(r, title, &request{key: made.key, subject: made.subject}, made.result.Plan)
	page.Result = made.result
	if page.Everywhere != "" {
		page.Everywhere = "?" + url.Values{"forget": {made.result.Plan.Steps[0].ID}, "everywhere": {"true"}}.Encode()
	}
	for i := range page.Checks {
		if page.Checks[i].Level == client.Refuse {
			page.Checks[i].Level = "forced"
		}
	}
	c.render(w, http.StatusOK, "change.html", page)
}

// lookWith reads the cluster for a caller who has shown no credential. Such a reading asks every node, so only one
// runs at a time.
func (c *Console) lookWith(ctx context.Context, read func(context.Context, *client.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, changeTimeout)
	defer cancel()
	if err := c.looking.LockContext(ctx); err != nil {
		return err
	}
	defer c.looking.Unlock()
	cl, err := c.cfg.OpenClient(host{c})
	if err != nil {
		return err
	}
	return read(ctx, cl)
}

func (c *Console) changePageOf(r *http.Request, title string, q *request, p *client.Plan) changePage {
	verb := strings.NewReplacer("remove-partition", "remove", "-", " ").Replace(string(p.Action))
	page := changePage{layout: c.layout(r, title, "", q.key), Back: r.URL.Path, Plan: p, Seen: seenOf(p),
		Heading: strings.ToUpper(verb[:1]) + verb[1:] + " " + q.subject, Reason: q.reason}
	classes := map[client.CheckLevel]string{client.Pass: "ok", client.Warn: "warn"}
	for _, check := range p.Checks {
		check.Text = strings.ReplaceAll(c.cfg.Visible(r.Context(), check.Text), "--force", "force")
		page.Checks = append(page.Checks, checkRow{check, cmp.Or(classes[check.Level], "bad")})
		if check.Level == client.Warn && (check.Name == "other-rings" || check.Name == "partition-owner") {
			fields := r.URL.Query()
			fields.Set("everywhere", "true")
			page.Everywhere = "?" + fields.Encode()
		}
	}
	slices.SortStableFunc(page.Checks, func(a, b checkRow) int { // the answer comes first
		order := []client.CheckLevel{client.Block, client.Refuse, client.Warn, client.Pass}
		return slices.Index(order, a.Level) - slices.Index(order, b.Level)
	})
	return page
}

// seenOf identifies what a person confirms with a plan: its entries, and the checks that force would override.
func seenOf(p *client.Plan) string {
	h := sha256.New()
	for _, s := range p.Steps {
		fmt.Fprintln(h, s.Key, s.ID, s.Fingerprint, s.Skip)
	}
	for _, check := range p.Checks {
		if check.Level == client.Refuse {
			fmt.Fprintln(h, check.Name, check.ID, check.Code)
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}

// submit makes the change of a form. A person is led to the result, or gets the form again. A script that posts
// dskit's fields gets dskit's redirect.
func (c *Console) submit(w http.ResponseWriter, r *http.Request, title string, read formReader) {
	q, err := readForm(w, r, read)
	actor, denied := c.authorize(r)
	var result *client.Result
	if err = cmp.Or(denied, err); err == nil {
		err = ringapi.ValidateReason(q.reason)
	}
	if err == nil {
		q.condition = func(_ context.Context, p *client.Plan) error { return checkConfirmation(r, p) }
		_, err = c.perform(r, actor, c.attemptOf(q, func(made *client.Result) { result = made }))
	}
	switch wasShown := q != nil && r.PostForm.Has("seen") && c.auth.enabled(); {
	case wasShown && err != nil:
		c.showForm(w, r, title, q, err)
	case err != nil:
		c.fail(w, r, title, err)
	case wasShown:
		w.Header().Set("Location", "?result="+c.results.add(q, result))
		w.WriteHeader(http.StatusSeeOther)
	default:
		w.Header().Set("Location", "#")
		w.WriteHeader(http.StatusFound)
	}
}

// readForm reads the fields in the body and in the address of a request, within the size limit.
func readForm(w http.ResponseWriter, r *http.Request, read formReader) (*request, error) {
	r.Body = http.MaxBytesReader(w, r.Body, ringapi.MaxRequest)
	if err := r.ParseForm(); err != nil {
		return nil, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "invalid form: " + err.Error()}
	}
	switch q, err := read(r.Form); {
	case err != nil:
		return nil, err
	case q == nil:
		return nil, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "the form names no change"}
	default:
		return q, nil
	}
}

// checkConfirmation requires of a person what a command requires at its prompt. A script has named the subject of its
// change in the request.
func checkConfirmation(r *http.Request, p *client.Plan) error {
	if r.PostForm.Has("seen") && r.PostFormValue("seen") != seenOf(p) {
		return &ringapi.Error{Code: ringapi.CodeChanged, Message: "the cluster has changed since the form was shown",
			Hint: "nothing was changed; read the checks again"}
	}
	isScript := r.Header.Get("Authorization") != "" && !r.PostForm.Has("seen")
	if p.Danger == client.Severe && !isScript && strings.TrimSpace(r.PostFormValue("confirm")) != p.Confirm {
		return &ringapi.Error{Code: ringapi.CodeInvalid, Message: "not confirmed, nothing was changed",
			Hint: "type " + p.Confirm + " to confirm"}
	}
	return nil
}
