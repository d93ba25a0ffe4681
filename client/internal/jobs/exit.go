package jobs

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/client/internal/cluster"
	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
	"github.com/ringctl/ringctl/internal/cluster/ring"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
	"github.com/ringctl/ringctl/internal/judge/stop"
)

// ExitOf returns the description of the exit in a handover.
func ExitOf(h *model.Handover) *product.Exit {
	return cmp.Or(product.Named(h.Product).Ring(h.Ring).Exit, &product.Exit{})
}

// processOf returns the process of a handover, also after it has left the ring; nil if it has not responded.
func processOf(r *cluster.Views, h *model.Handover) *model.Process {
	all := r.Probes().Processes
	if i := slices.IndexFunc(all, func(p *model.Process) bool { return p.Registers(h.Ring, h.ID, h.Addr) }); i >= 0 {
		return all[i]
	}
	return nil
}

// Exit makes an instance upload its data, now or at its shutdown, and reports whether its process may get the signal.
// It can be repeated, and derives its progress from the process and from h.Upload, which it updates.
func Exit(ctx context.Context, n *transport.Network, r *cluster.Views, h *model.Handover) (ready bool, err error) {
	p, exit := processOf(r, h), ExitOf(h)
	shutsDown := stop.ExitStage(*h) == model.HandoverExiting
	switch {
	case !h.Flush && !shutsDown:
		return true, nil
	case p == nil:
		return false, silent(h.ID)
	case shutsDown && r.InAnyView(h.Ring, h.ID, func(i *model.Instance) bool { return i.State != "LEAVING" }):
		return false, shutDown(ctx, n, r, p, h)
	case shutsDown:
		return verify(ctx, n, r, p, h)
	case product.Named(h.Product).Native:
		report, err := n.CallNode(ctx, p.Node, ringapi.NodeRequest{Flush: true})
		switch {
		case h.BecomesReadOnly() || h.ClosesPartition: // blocks have its data already
		case err != nil:
			return false, model.Fail(model.CodeNoView, "flush "+h.ID, "", "%w", err)
		case !report.FlushRequested && !h.Final:
			return false, model.Fail(model.CodeRefused, "flush "+h.ID, "drain it instead",
				"it has not confirmed that it will upload its data at shutdown")
		}
	case exit.Prepare != "":
		err := call(ctx, n, p, h.ID, exit.Prepare)
		return err == nil, err
	}
	return true, nil
}

// verify reports whether a process that was told to shut down has finished, and has shown all that it can show about
// its upload.
func verify(ctx context.Context, n *transport.Network, r *cluster.Views, p *model.Process,
	h *model.Handover) (ready bool, err error) {
	exit := ExitOf(h)
	_, text, err := send(ctx, n, http.MethodGet, p.URL+"/ready")
	if !slices.ContainsFunc(exit.Finished, func(state string) bool { return strings.Contains(text, state) }) {
		return false, err
	}
	awaited := func() bool {
		return h.Upload.State == model.UploadPending && h.Upload.Evidence == model.EvidenceShutdown
	}
	if awaited() {
		if err := followUpload(ctx, n, r, h); err != nil || awaited() {
			return false, err
		}
	}
	if h.Final && exit.Cancel != "" && h.Upload.State == model.UploadConfirmed {
		// The process removes the mark of its preparation only if it ends by itself. On a volume, the mark would make a
		// later pod leave its ring at its first restart. That costs no data, so a failure here holds nothing up.
		_ = call(ctx, n, p, h.ID, exit.Cancel)
	}
	return true, nil
}

// shutDown sends the request for a shutdown, unless an earlier one may be under way.
func shutDown(ctx context.Context, n *transport.Network, r *cluster.Views, p *model.Process, h *model.Handover) error {
	entry, _, _ := r.NewestInstance(h.Ring, h.ID)
	if entry.State == ring.Leaving || entry.State == ring.Left || r.Now.Sub(h.Asked) < model.ShutdownRetry {
		return nil
	}
	h.Asked = r.Now
	if err := call(ctx, n, p, h.ID, ExitOf(h).Shutdown); !transport.TimedOut(err) { // some respond only at the end
		return err
	}
	return nil
}

// CancelExit takes back a prepared exit. An owner of a partition stays prepared, because not all products allow more.
func CancelExit(ctx context.Context, n *transport.Network, r *cluster.Views, h *model.Handover) error {
	if request := ExitOf(h).Cancel; request != "" && h.Partitions == "" {
		return call(ctx, n, processOf(r, h), h.ID, request)
	}
	return nil
}

// Leave makes one pass of the procedure for an instance that the user stops afterwards. The cluster shows its progress,
// so h is the only store, and the lease is that of the job. drain is the action [stop.Drain].
func (run *Run) Leave(ctx context.Context, r *cluster.Views, h *model.Handover,
	drain func(*model.Handover) (*Status, error)) (s *Status, err error) {
	s = &Status{ID: h.ID}
	if run.status != nil {
		s.Steps = slices.DeleteFunc(slices.Clone(run.status.Steps), func(step Step) bool { return step.Stage == StageExit })
	}
	u := stop.Unit{Now: r.Now, State: []model.Handover{*h}, Want: stop.Leave, Told: run.told}
	u.Observe(r.All, nil)
	if u.Process == stop.Down && run.status == nil && stop.ExitStage(*h) == model.HandoverExiting {
		h.Asked = r.Now
		u.State[0] = stop.NeedsRestart(*h) // an earlier run has shut it down
	}
	refused := false
	givesUpTokens := h.GivesUpTokens
	step, _ := stop.Run(&u, nil, func(step stop.Step) stop.Result {
		result := stop.Result{Step: step}
		switch h := &result.Handover; {
		case err != nil:
		case step.Action == stop.Drain:
			var drained *Status
			if drained, err = drain(h); err == nil {
				s.Steps, s.Until, s.pause = slices.Clone(drained.Steps), drained.Until, drained.pause
				result.Done, result.Waits = drained.Done, drained.Next
			}
		case step.Action == stop.Hold:
			run.judgeStop(s, r, model.StopRequest{IDs: []string{s.ID}, Uploads: true, Drained: givesUpTokens})
			result.Done = s.CanStop
			result.Waits = s.Next
			refused = !s.CanStop && !givesUpTokens // another run would have to repeat the whole wait
		case step.Action == stop.Inspect:
			result.Waits, err = Inspect(ctx, run.Cluster.Net, r, h)
			result.Done = err == nil && result.Waits == ""
		default:
			result, err = run.tell(ctx, r, step)
		}
		return result
	})
	*h, s.Next = u.State[0], ""
	s.CanStop, s.Done = step.Action == stop.Stop, step.Action == stop.Stop || refused
	switch {
	case err == nil && u.Obstacle != "":
		err = model.Fail(model.CodeRefused, "drain "+h.ID, "", "%s", u.Obstacle)
	case s.CanStop && h.Upload.State == model.UploadPending:
		s.stage(StageExit, "", "it uploads its data at its shutdown")
		s.Next = strings.TrimSuffix(h.ID+" can stop now, but "+whatToCheck(h.Upload)+"; "+h.GapText(), "; ")
	case s.CanStop:
		s.stage(StageExit, "", "its shutdown leaves no data behind")
		s.Next = strings.TrimSuffix(h.ID+" can stop now; "+h.GapText(), "; ")
	case u.Absent():
		s.stage(StageExit, step.Waits, "")
		s.Until = h.Until
	default:
		s.Next = step.Waits
	}
	return s, err
}

// whatToCheck tells a user who stops a process how to confirm its upload.
func whatToCheck(upload model.Upload) string {
	if upload.Evidence == model.EvidenceExitCode {
		return "keep its disk and stop no other replica until it has exited with 0"
	}
	return "its upload cannot be confirmed (" + upload.Reason + "); keep its disk and stop no other replica until " +
		"you have checked its log"
}

// tell carries out an action of the exit, and reports each kind of request once.
func (run *Run) tell(ctx context.Context, r *cluster.Views, step stop.Step) (stop.Result, error) {
	h := step.Request(r.Now)
	ready, err := Exit(ctx, run.Cluster.Net, r, h)
	result := stop.Result{Step: step, Done: ready}
	result.Handover.Upload, result.Handover.Until, result.Waits = h.Upload, h.Until, h.Waits
	request, reported := ExitOf(h).Prepare, &run.told
	if step.Action == stop.Shutdown {
		request, reported = ExitOf(h).Shutdown, &run.shutDown
	}
	if err == nil && request != "" && !*reported && step.Action != stop.Verify {
		*reported = true
		run.made(Change{ID: h.ID, Before: "serving", After: "told to leave (" + request + ")", Written: r.Now,
			Sent: []string{h.ID}, Total: 1})
	}
	return result, err
}

func silent(id string) error {
	return model.Fail(model.CodeNoView, "drain "+id, "", "its process does not respond")
}

// call sends a request of a product's description to the process of an instance.
func call(ctx context.Context, n *transport.Network, p *model.Process, id, request string) error {
	if p == nil || p.URL == "" {
		return silent(id)
	}
	method, path, _ := strings.Cut(request, " ")
	switch status, text, err := send(ctx, n, method, p.URL+path); {
	case err != nil:
		return model.Fail(model.CodeNoView, "drain "+id, "", "%w", transport.Printable(err))
	case status/100 != 2:
		return model.Fail(model.CodeRefused, "drain "+id, "older versions of the product lack this endpoint",
			"%s: status %d: %s", request, status, transport.OneLine(text))
	}
	return nil
}

func send(ctx context.Context, n *transport.Network, method, url string) (status int, text string, err error) {
	resp, err := n.Do(ctx, method, url, nil)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(resp.Body, transport.MaxReason)) // the status decides
	return resp.StatusCode, string(body), nil
}
