package security

import (
	"errors"
	"fmt"
	"net/http"
)

// maxRedirects is the limit that an [http.Client] has by default.
const maxRedirects = 10

// KeepTLS is the CheckRedirect of every [http.Client] that has a credential and follows redirects. It refuses a
// redirect from HTTPS to HTTP, because the client would repeat the credential there in plain text. A proxy that ends
// TLS often causes such a redirect by mistake.
func KeepTLS(next *http.Request, earlier []*http.Request) error {
	if earlier[len(earlier)-1].URL.Scheme == "https" && next.URL.Scheme != "https" {
		return errors.New("the server redirects from HTTPS to plain HTTP, which would expose the credentials; " +
			"correct the server, or use the new address")
	}
	if len(earlier) >= maxRedirects {
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}
	return nil
}
