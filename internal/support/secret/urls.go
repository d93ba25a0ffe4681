package secret

import (
	"io"
	"regexp"
	"strings"
)

// The patterns do not parse URLs, because a password with a character such as / or # makes its URL invalid, and errors
// quote just such URLs.
var (
	passwordInURL = regexp.MustCompile(`(://[^\s"/:]*:)[^\s"]*@`)
	// A password with a space or a quote ends only at the next @. What can be a port is not taken for its beginning.
	passwordWithSpace = regexp.MustCompile(`(://[^\s"/:\[]*:)\d*[^\d\s"'/:,;.?)\\][^\n@]*@`)
	tokenAsUser       = regexp.MustCompile(`://[^\s"/:?]+@`)
	passwordInAddress = regexp.MustCompile(`(\w:)[^\s"/:@]+@([\w\[])`)
	secretParameter   = regexp.MustCompile(
		`(?i)([?&](?:p|pwd|sig|auth|[\w.-]*(?:key|token|secret|password|signature|credential))=)[^\s"'&]+`)
)

// HideInURLs returns text with asterisks for the credentials in its URLs and addresses: a password, a user without a
// password, which is often a token, and the values of parameters such as api_key.
func HideInURLs(text string) string {
	if strings.Contains(text, "@") {
		text = passwordWithSpace.ReplaceAllString(text, "${1}"+asterisks+"@")
		text = passwordInURL.ReplaceAllString(text, "${1}"+asterisks+"@")
		text = tokenAsUser.ReplaceAllString(text, "://"+asterisks+"@")
		text = passwordInAddress.ReplaceAllString(text, "${1}"+asterisks+"@${2}")
	}
	if strings.Contains(text, "?") {
		text = secretParameter.ReplaceAllString(text, "${1}"+asterisks)
	}
	return text
}

// Writer returns a writer that applies [HideInURLs] to each write, which must therefore have whole lines. It protects a
// log from the errors of libraries, which quote the URLs that they were given.
func Writer(w io.Writer) io.Writer { return writer{w} }

type writer struct{ to io.Writer }

// Write implements io.Writer.
func (w writer) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.to, HideInURLs(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
