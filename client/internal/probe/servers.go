package probe

import (
	"cmp"
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
)

// errSharedHost is returned if several processes run on one host, where only one can have the usual HTTP port.
var errSharedHost = errors.New("several processes run on one host, so their HTTP ports are unknown")

// ServerURLs returns the base URLs of the processes with instances in some rings or with such roles, healthy ones
// first. It leaves out processes with an unknown HTTP port and returns an error beside the others.
func (pr *Prober) ServerURLs(s *model.Snapshot, rings ...string) (urls []string, err error) {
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
		base := pr.serverURL(in)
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

// serverURL returns the base URL of an instance's process: where it was found, or at the HTTP port of its pod, the
// configured or the usual one; "" if the address is invalid. tempod uses the same certificates for gossip and HTTP.
func (pr *Prober) serverURL(i *model.Instance) string {
	if p := i.Process(); p != nil && p.URL != "" {
		return p.URL
	}
	host, _, err := net.SplitHostPort(i.Addr)
	if err != nil {
		return ""
	}
	scheme := "http://"
	usesTLS := func(p *model.Process) bool { return strings.HasPrefix(p.URL, "https:") }
	if (pr.Net.TLS != nil && pr.Server == nil) || slices.ContainsFunc(pr.Last().Processes, usesTLS) {
		scheme = "https://"
	}
	return scheme + net.JoinHostPort(host, i.HTTPPort(strconv.Itoa(cmp.Or(pr.HTTPPort, DefaultHTTPPort))))
}
