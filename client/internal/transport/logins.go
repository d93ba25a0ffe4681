package transport

import (
	"net/http"
	"net/url"
	"slices"
)

// TakeLogins returns base URLs without their users and passwords, which it adds to later requests to the same hosts.
// The URL of a process is also its name in results, in metrics and in the history, where a password must not appear.
// Call it before the first request.
func (n *Network) TakeLogins(urls []string) []string {
	urls = slices.Clone(urls)
	for i, text := range urls {
		if u, err := url.Parse(text); err == nil && u.User != nil {
			if n.logins == nil {
				n.logins = map[string]*url.Userinfo{}
			}
			n.logins[u.Scheme+"://"+u.Host] = u.User
			u.User = nil
			urls[i] = u.String()
		}
	}
	return urls
}

// addLogin authenticates a request that has no credential of its own.
func (n *Network) addLogin(req *http.Request) {
	user := n.logins[req.URL.Scheme+"://"+req.URL.Host]
	if user != nil && req.URL.User == nil && req.Header.Get("Authorization") == "" {
		password, _ := user.Password()
		req.SetBasicAuth(user.Username(), password)
	}
}
