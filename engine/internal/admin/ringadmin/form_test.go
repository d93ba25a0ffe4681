package ringadmin

import (
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
)

var (
	changeSection = regexp.MustCompile(`(?s)<section class="change">.*</section>|<ul class="problems">.*</ul>`)
	hiddenField   = regexp.MustCompile(`<input type="hidden" name="(\w+)" value="([^"]*)">`)
	markup        = regexp.MustCompile(`<thead>.*</thead>|<[^>]*>`)
)

// showForm opens the form at an address.
func (s *stage) showForm(address string) string {
	s.form = address
	return s.readForm(s.get(address, "text/html"))
}

// press submits the form that was shown last, with the admin token, a reason and further fields.
func (s *stage) press(typed pairs) string {
	fields := url.Values{"token": {adminToken}, "reason": {"r"}, "csrf": s.hidden["csrf"], "seen": s.hidden["seen"]}
	for name, value := range typed {
		fields.Set(name, value)
	}
	req := httptest.NewRequest(http.MethodPost, s.form, strings.NewReader(fields.Encode()))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Accept", "text/html")
	rec := httptest.NewRecorder()
	s.http.ServeHTTP(rec, req)
	if strings.Contains(rec.Body.String(), "Done.") {
		return "a reload of this result would post the form again"
	}
	if rec.Code == http.StatusSeeOther {
		path, _, _ := strings.Cut(s.form, "?")
		rec = s.get(path+rec.Header().Get("Location"), "text/html")
	}
	return s.readForm(rec)
}

// readForm keeps the hidden fields of a page, and returns the text that a person sees.
func (s *stage) readForm(rec *httptest.ResponseRecorder) string {
	section := changeSection.FindString(rec.Body.String())
	s.hidden = url.Values{}
	for _, m := range hiddenField.FindAllStringSubmatch(section, -1) {
		s.hidden.Set(m[1], m[2])
	}
	out := fmt.Sprintln(rec.Code)
	section = strings.NewReplacer("</td><td", " | <td", "<button", "[<button", "</button>", "]").Replace(section)
	for line := range strings.Lines(markup.ReplaceAllString(section, "")) {
		if line = strings.TrimSpace(html.UnescapeString(line)); line != "" && line != "Back to the ring" {
			out += line + "\n"
		}
	}
	return out
}
