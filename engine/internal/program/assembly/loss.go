package assembly

import (
	"fmt"
	"net/http"
	"strings"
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
func (e *Engine) acceptLoss(w http.ResponseWriter, _ *http.Request) {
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
