package ringadmin

import (
	"context"
	"net/http"

	"github.com/ringctl/ringctl/client/model"
)

// Home is the content of the home page besides the rings.
type Home struct {
	// Facts describe the process, such as its target and addresses.
	Facts []Fact
	// Links are further pages and endpoints.
	Links []Link
	// Ready returns nil if the process accepts requests, otherwise the reason.
	Ready func() error
	// Headline returns the state of the whole cluster, which every page shows first. It may be nil.
	Headline func(context.Context) Headline
	// FirstPage takes the place of the home page at /, unless it is nil.
	FirstPage *FirstPage
}

// homePath always serves the home page.
const homePath = "/process"

// Headline is the first line of ringctl status.
type Headline struct {
	// Verdict is OK, WARNING, CRITICAL or UNKNOWN.
	Verdict string `json:"verdict"`
	Text    string `json:"text"`
	// View is the reading that the headline describes, from which the pages of rings take their facts. It may be nil.
	View *model.Snapshot `json:"-"`
}

// headline returns the state of the cluster; nil if the console does not know it.
func (c *Console) headline(r *http.Request) *Headline {
	if c.cfg.Home.Headline == nil {
		return nil
	}
	return new(c.cfg.Home.Headline(r.Context()))
}

// Fact is a name and a short value.
type Fact struct{ Name, Value string }

// Link is a page or endpoint of this process.
type Link struct {
	Path  string `json:"path"`
	Title string `json:"title"`
	About string `json:"about"`
}

// homeJSON is the JSON of the home page.
type homeJSON struct {
	Cluster string            `json:"cluster"`
	Server  string            `json:"server"`
	Ready   bool              `json:"ready"`
	Waiting string            `json:"waiting,omitempty"`
	Facts   map[string]string `json:"facts"`
	Links   []Link            `json:"links"`
	// Headline is that of the cluster; all other fields describe this process.
	Headline *Headline `json:"headline,omitempty"`
}

// waiting returns why the process is not ready; "" if it is.
func (c *Console) waiting() string {
	if c.cfg.Home.Ready != nil {
		if err := c.cfg.Home.Ready(); err != nil {
			return err.Error()
		}
	}
	return ""
}

// home serves the home page.
func (c *Console) home(w http.ResponseWriter, r *http.Request) {
	waiting, rings := c.waiting(), c.ringLinks()
	if wantsJSON(r) {
		facts := map[string]string{}
		for _, f := range c.cfg.Home.Facts {
			facts[f.Name] = f.Value
		}
		writeJSON(w, http.StatusOK, homeJSON{c.cfg.Cluster, c.cfg.Server, waiting == "", waiting, facts,
			append(rings, c.cfg.Home.Links...), c.headline(r)})
		return
	}
	c.render(w, http.StatusOK, "home.html", struct {
		layout
		Home
		Rings   []Link
		Waiting string
	}{c.layout(r, "tempod", "", ""), c.cfg.Home, rings, waiting})
}

// ringLinks returns links to the pages of rings and gossip.
func (c *Console) ringLinks() []Link {
	var links []Link
	for _, r := range c.cfg.Rings {
		links = append(links, Link{r.Path, r.Title, "instances, tokens and quorum of " + r.Key})
	}
	for _, r := range c.cfg.PartitionRings {
		links = append(links, Link{r.Path, r.Title, "partitions and their owners in " + r.Key})
	}
	if c.cfg.Gossip != nil {
		links = append(links, Link{"/memberlist", "Memberlist", "gossip nodes, keys and values"})
	}
	if c.cfg.Downscaler != nil {
		links = append(links, Link{"/live-store/prepare-partition-downscale", "Own partition", "state, for rollout tools"})
	}
	return links
}
