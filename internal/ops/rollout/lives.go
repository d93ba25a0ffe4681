package rollout

import (
	"context"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// life tells a process from its successor. Each field is empty if it is unknown.
type life struct {
	// Node is its gossip name, if that has the random suffix of one start.
	Node    string    `json:"node,omitempty"`
	Started time.Time `json:"started,omitzero"`
}

// follows reports whether a process is a later one, and whether anything shows that or the opposite.
func (l life) follows(earlier life) (later, known bool) {
	if !l.Started.IsZero() && !earlier.Started.IsZero() {
		return !l.Started.Equal(earlier.Started), true
	}
	return l.Node != earlier.Node, l.Node != "" && earlier.Node != ""
}

// livesOf returns the lives of those instances whose processes respond.
func (r *Rollout) livesOf(ctx context.Context, s *model.Snapshot, ids []string) map[string]life {
	lives := map[string]life{}
	for i := range s.Rings {
		for _, id := range ids {
			in, ok := s.Rings[i].Instance(id)
			if _, seen := lives[id]; seen || !ok || in.Process() == nil {
				continue
			}
			p := in.Process()
			l := life{Started: r.Client.StartOf(ctx, p)}
			if p.Node != "" && model.TrimNodeSuffix(p.Name) != p.Name {
				l.Node = p.Name
			}
			lives[id] = l
		}
	}
	return lives
}

// noteLives records the processes of a batch before its command runs.
func (r *Rollout) noteLives(ctx context.Context, b Batch) error {
	views, err := r.Client.Views(ctx)
	if len(views) == 0 {
		return err
	}
	lives := r.livesOf(ctx, views[0], b.Members)
	return r.save(ctx, func(p *progress) { p.Lives = lives })
}

// Restarted returns the condition that no process of the present batch is still the one from before its command. A
// command may return before the restart, or may have restarted nothing.
func (r *Rollout) Restarted(ctx context.Context, b Batch) func([]*model.Snapshot) (bool, string) {
	r.mu.Lock()
	before := r.p.Lives
	r.mu.Unlock()
	waiting := slices.Clone(b.Members)
	return func(views []*model.Snapshot) (bool, string) {
		now := r.livesOf(ctx, views[0], waiting)
		waiting = slices.DeleteFunc(waiting, func(id string) bool {
			_, responded := before[id]
			if _, responds := now[id]; responded && !responds {
				return false
			}
			later, known := now[id].follows(before[id])
			if !known {
				r.Say("warning: nothing shows whether %s has restarted", id)
			}
			return later || !known
		})
		return len(waiting) == 0, "no new process has replaced " + model.JoinSome(waiting)
	}
}
