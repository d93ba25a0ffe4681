package status

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/app/server"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// AcceptLoss ends the marking of results that may lack lost spans. With ?absent=NAME it gives up an absent replica,
// which is the way out for a cluster that has neither gossip nor an admin token.
func (p *Node) AcceptLoss(w http.ResponseWriter, req *http.Request) {
	rec := ringapi.Audit{Actor: "admin listener", Remote: req.RemoteAddr, Subject: p.Config.Instance.ID,
		Reason: req.URL.Query().Get("reason")}
	ctx := req.Context()
	word, lost, accept := "accepted:", p.Replicas.LostSpans(), p.Replicas.AcceptLoss
	if name := req.URL.Query().Get("absent"); name != "" {
		absent := p.AbsentReplicas()
		if p.Register != nil {
			absent = append(absent, p.Register.Foreign()...)
		}
		absent = slices.DeleteFunc(absent, func(a ringapi.Absence) bool { return a.InRing || a.Name != name })
		if len(absent) == 0 {
			http.Error(w, "no absent replica has this name; see: ringctl status", http.StatusNotFound)
			return
		}
		rec.Subject, word, lost = name, "forgotten:", ringapi.DescribeAbsences(absent)
		accept = func() error { return p.Register.Forget(ctx, ringapi.GiveUp(absent)) }
	}
	if lost == "" {
		http.Error(w, "this process has lost no spans", http.StatusNotFound)
		return
	}
	if err := p.giveUp(ctx, rec, lost, accept); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	fmt.Fprintln(server.TextResponse(w), word, lost)
}

// AcceptLossCommand returns a command that gives up an absent disk when it is run on the machine of this process.
// Without an admin token, only the admin listener allows that.
func AcceptLossCommand(cfg *config.Config, admin net.Listener, name string) string {
	tokenFile := cfg.RingAdmin.TokenFile
	if tokenFile == "" && admin != nil {
		return "curl -X DELETE " + shell.Quote(admin.Addr().String()+"/lost-spans?absent="+url.QueryEscape(name))
	}
	return fmt.Sprintf("ringctl traces accept-loss %s --reason 'lost disk' --token-file %s", shell.Quote(name),
		shell.Quote(cmp.Or(tokenFile, "admin-token")))
}

// giveUp gives up the spans that lost describes, and writes the line of the audit log.
func (p *Node) giveUp(ctx context.Context, rec ringapi.Audit, lost string, accept func() error) error {
	rec.Action, rec.After = ringapi.ActionAcceptLoss, "given up: "+lost
	return p.Audit(ctx, rec, func(*ringapi.Audit) error { return accept() })
}

// forgetDisks serves the call of ringctl forget. Its error says that the call had no effect.
func (p *Node) forgetDisks(req *ringapi.NodeRequest) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	forget := func() error {
		if err := p.Register.Forget(ctx, *req.Forget); err != nil {
			p.Process.Log.Warn("the bucket will learn later that disks were forgotten", "err", err)
		}
		return nil
	}
	if req.Act == nil {
		return forget()
	}
	named := p.Register.Named(*req.Forget)
	if len(named) == 0 { // their records are closed
		return forget()
	}
	rec := ringapi.Audit{Actor: "ringctl:" + req.Act.Actor, Reason: req.Act.Reason,
		Subject: strings.Join(ringapi.AbsentNames(named), ", ")}
	return p.giveUp(ctx, rec, ringapi.DescribeAbsences(named), forget)
}
