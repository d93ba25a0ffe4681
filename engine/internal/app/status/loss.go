package status

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// AcceptLoss ends the marking of results that may lack lost spans.
func (p *Node) AcceptLoss(w http.ResponseWriter, req *http.Request) {
	if name := req.URL.Query().Get("absent"); name != "" {
		p.giveUp(w, req, name)
		return
	}
	lost := p.Replicas.LostSpans()
	if lost == "" {
		http.Error(w, "this process has lost no spans", http.StatusNotFound)
		return
	}
	if err := p.Replicas.AcceptLoss(); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	p.Process.Log.Warn("an operator has accepted a loss", "loss", lost)
	fmt.Fprintln(server.TextResponse(w), "accepted:", lost)
}

// giveUp forgets an absent replica. It is the way out for a cluster that has neither gossip nor an admin token.
func (p *Node) giveUp(w http.ResponseWriter, req *http.Request, name string) {
	absent := slices.DeleteFunc(p.AbsentReplicas(), func(a ringapi.Absence) bool { return a.InRing || a.Name != name })
	if len(absent) == 0 {
		http.Error(w, "no absent replica has this name; see: ringctl status", http.StatusNotFound)
		return
	}
	if err := p.Register.Forget(req.Context(), ringapi.GiveUp(absent)); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(server.TextResponse(w), "forgotten:", ringapi.DescribeAbsences(absent))
}
