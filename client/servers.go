package client

import (
	"cmp"
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/ringctl/ringctl/client/model"
)

// errSharedHost is returned if several processes run on one host, where only one can have the usual HTTP port.
var errSharedHost = errors.New("several processes run on one host, so their HTTP ports are unknown")

// ServerURLs returns the base URLs of the processes with instances in some rings or with such roles, healthy ones first. It leaves out processes
// with an unknown HTTP port and returns an error beside the others.
func (c *Client) ServerURLs(s *model.Snapshot, rings ...string) (urls []string, err error) {
	var healthy, others []*model.Instance
	for _, name := range rings {
		r, ok := s.Ring(name)
		for i := 0; ok && i < len(r.Instances); i++ {
			if in := &r.Instances[i]; in.Health == model.Healthy {
				healthy = append(healthy, in)
			} else {
				others = append(others, in)
			}
		}
	}
	addrs := map[string]string{} // of the process, by URL
	shared := map[string]bool{}
	for _, in := range append(healthy, others...) {
		base := c.serverURL(in)
		switch addr, known := addrs[base]; {
		case base == "":
		case !known:
			addrs[base] = in.Addr
			urls = append(urls, base)
		case addr != in.Addr:
			shared[base], err = true, errSharedHost
		}
	}
	for _, p := range s.Probes().Processes { // Tempo's distributors are in no ring
		if _, known := addrs[p.URL]; !known && p.Report == nil && p.Runs(rings...) {
			addrs[p.URL], urls = "", append(urls, p.URL)
		}
	}
	return slices.DeleteFunc(urls, func(base string) bool { return shared[base] }), err
}

// serverURL returns the base URL of an instance's process: where it was found, or at the HTTP port of its pod, the configured or the usual one; "" if
// the address is invalid. tempod uses the same certificates for gossip and HTTP.
func (c *Client) serverURL(i *model.Instance) string {
	if p := i.Process(); p != nil && p.URL != "" {
		return p.URL
	}
	host, _, err := net.SplitHostPort(i.Addr)
	if err != nil {
		return ""
	}
	scheme := "http://"
	if c.cfg.TLS != nil && c.store == nil {
		scheme = "https://"
	}
	return scheme + net.JoinHostPort(host, i.HTTPPort(strconv.Itoa(cmp.Or(c.cfg.HTTPPort, DefaultHTTPPort))))
}

// queryServers calls query with each base URL, several at once, and returns all results. Processes that did not answer are in an
// [UnreachableError] beside them.
func queryServers[T any](urls []string, query func(base string) ([]T, error)) ([]T, error) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	var all []T
	failed := map[string]error{}
	limit := make(chan struct{}, parallelPulls)
	for _, base := range urls {
		wg.Go(func() {
			limit <- struct{}{}
			defer func() { <-limit }()
			found, err := query(strings.TrimSuffix(base, "/"))
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				failed[base] = err
			}
			all = append(all, found...)
		})
	}
	wg.Wait()
	if len(failed) > 0 {
		return all, &UnreachableError{Nodes: failed}
	}
	return all, nil
}
