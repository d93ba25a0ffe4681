package ringadmin

import (
	"crypto/sha256"
	"encoding/base64"
	"html/template"
	"net/http"
)

// FirstPage is shown at / in the frame of the other pages. The home page remains at /process. All parts are trusted.
type FirstPage struct {
	Title string
	Body  template.HTML
	// Style is added to that of the other pages.
	Style template.CSS
	// Modules are the only scripts that may run. They may send requests to this server.
	Modules []template.JS
}

// policy returns a content policy that permits the style and the modules by their hashes.
func (p *FirstPage) policy() string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	policy := "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; " +
		"frame-ancestors 'none'; style-src" + hash(style+string(p.Style)) + "; script-src"
	for _, module := range p.Modules {
		policy += hash(string(module))
	}
	return policy
}

// root serves the first page. Programs that request JSON get that of the home page.
func (c *Console) root(w http.ResponseWriter, r *http.Request) {
	first := c.cfg.Home.FirstPage
	if first == nil || wantsJSON(r) {
		c.home(w, r)
		return
	}
	l := c.layout(r, first.Title, "", "")
	l.Style += first.Style
	w.Header().Set("Content-Security-Policy", first.policy())
	c.render(w, http.StatusOK, "first.html", struct {
		layout
		First   *FirstPage
		Waiting string
	}{l, first, c.waiting()})
}
