package client_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/clienttest"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// tempoCluster is a gossip cluster on one host whose processes have the pages of Tempo.
type tempoCluster struct {
	*clienttest.Cluster
	servers map[string]*httptest.Server
	pages   sync.Map // further pages, by name of the process and path; a text at /ready is the reason for a 503
}

// startTempo starts processes whose names begin with their target. NAME in the settings stands for each name.
func startTempo(t *testing.T, settings string, names ...string) *tempoCluster {
	t.Helper()
	c := &tempoCluster{Cluster: start(t, clienttest.Config{Names: names, Foreign: true}), servers: map[string]*httptest.Server{}}
	for _, name := range names {
		_, gossipPort, _ := net.SplitHostPort(c.Addr(name))
		c.serve(t, name, "memberlist: {bind_port: "+gossipPort+"}\n"+settings)
	}
	return c
}

// serve starts the HTTP port of a process, which is also its address in the rings.
func (c *tempoCluster) serve(t *testing.T, name, settings string) {
	c.servers[name] = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page, ok := c.pages.Load(name + r.URL.Path)
		if server, isServer := page.(http.Handler); isServer {
			server.ServeHTTP(w, r)
			return
		}
		switch handle, isHandler := page.(func(*http.Request)); {
		case isHandler:
			handle(r)
		case ok && r.URL.Path == "/ready":
			http.Error(w, fmt.Sprint(page), http.StatusServiceUnavailable)
		case ok:
			fmt.Fprint(w, page)
		case r.URL.Path == "/ready":
			// The real products send this body too. Without one, net/http reuses the connection before the request has
			// returned, so cancelling that request can fail the next one.
			fmt.Fprintln(w, "ready")
		default:
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(c.servers[name].Close)
	c.pages.Store(name+"/status/config", fmt.Sprintf("GET /status/config\n---\ntarget: %s\nserver: {grpc_listen_port: %d}\nmetrics_generator: {}\n%s\n",
		name[:strings.LastIndexByte(name, '-')], c.addr(name).Port, strings.ReplaceAll(settings, "NAME", name)))
}

func (c *tempoCluster) addr(name string) *net.TCPAddr {
	return c.servers[name].Listener.Addr().(*net.TCPAddr)
}

// register puts the first n processes of a target into a ring.
func (c *tempoCluster) register(t *testing.T, key, target string, n int, zones ...string) {
	t.Helper()
	d := clienttest.Ring(target, n, 8, time.Now(), zones...)
	for id := range d.Instances {
		clienttest.Edit(d, id, func(i *ring.Instance) { i.Addr = c.addr(id).String() })
	}
	must(t, c.Put(key, d))
}

// config returns one seed and all HTTP ports. The client is patient, because otherwise it shows a process as unknown
// after a second, which a busy machine can take to run the process's handler.
func (c *tempoCluster) config() client.Config {
	cfg := client.Config{Seeds: c.Seeds()[:1], Patient: true}
	for name := range c.servers {
		cfg.HTTPPorts = append(cfg.HTTPPorts, c.addr(name).Port)
	}
	return cfg
}

func viewsOf(t *testing.T, c *client.Client) []*model.Snapshot {
	t.Helper()
	views, err := c.Views(t.Context())
	if len(views) == 0 {
		t.Fatal(err)
	}
	return views
}

// checkStop checks that instances can stop if want is "yes", and otherwise that the reasons contain want.
func checkStop(t *testing.T, c *client.Client, want string, ids ...string) {
	t.Helper()
	if got := answer(t, viewsOf(t, c), ids...); !strings.Contains(got, want) {
		t.Errorf("can-stop %v: got %q, want %q", ids, got, want)
	}
}

// answer returns "yes", or the reasons against stopping instances.
func answer(t *testing.T, views []*model.Snapshot, ids ...string) string {
	t.Helper()
	result, err := model.CanStop(views, model.StopRequest{IDs: ids})
	must(t, err)
	if result.OK {
		return "yes"
	}
	return fmt.Sprint(result.Reasons)
}
