package assembly

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// lostSpans describes what the replicas of this process have lost for good; "" for nothing.
func (e *Engine) lostSpans() string {
	var losses []string
	for _, r := range e.replicas {
		if loss := r.Lost(); loss != nil {
			losses = append(losses, loss.String())
		}
	}
	return strings.Join(losses, "; ")
}

// acceptLoss ends the marking of results that may lack lost spans.
func (e *Engine) acceptLoss(w http.ResponseWriter, req *http.Request) {
	if name := req.URL.Query().Get("absent"); name != "" {
		e.giveUp(w, req, name)
		return
	}
	lost := e.lostSpans()
	if lost == "" {
		http.Error(w, "this process has lost no spans", http.StatusNotFound)
		return
	}
	for _, r := range e.replicas {
		if err := r.Store().AcceptLoss(); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
	}
	e.log.Warn("an operator has accepted a loss", "loss", lost)
	fmt.Fprintln(textResponse(w), "accepted:", lost)
}

// giveUp forgets an absent replica. It is the way out for a cluster that has neither gossip nor an admin token.
func (e *Engine) giveUp(w http.ResponseWriter, req *http.Request, name string) {
	absent := slices.DeleteFunc(e.absentReplicas(), func(a ringapi.Absence) bool { return a.InRing || a.Name != name })
	if len(absent) == 0 {
		http.Error(w, "no absent replica has this name; see: ringctl status", http.StatusNotFound)
		return
	}
	if err := e.register.Forget(req.Context(), ringapi.GiveUp(absent)); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(textResponse(w), "forgotten:", ringapi.DescribeAbsences(absent))
}
