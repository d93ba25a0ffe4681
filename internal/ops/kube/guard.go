package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
)

// guardTimeout is the age of its heartbeat from which a guard counts as gone.
const guardTimeout = 2 * time.Minute

// UpdateGuard changes what the guard of the namespace has stored about itself, by compare-and-swap. update may be
// called again.
func (c *Cluster) UpdateGuard(ctx context.Context, update func(*model.Guard)) error {
	return c.update(ctx, storedGuard, func(value []byte) ([]byte, error) {
		var g model.Guard
		if err := json.Unmarshal(value, &g); err != nil && len(value) > 0 {
			return nil, fmt.Errorf("read the annotation %s of Lease %s: %w", storedGuard.annotation, refusalName, err)
		}
		before := g
		if update(&g); reflect.DeepEqual(g, before) {
			return nil, nil
		}
		return json.Marshal(g)
	})
}

// GuardOff reports whether the namespace has the label that switches its guard off. Without the permission to read the
// namespace, it is false.
func (c *Cluster) GuardOff(ctx context.Context) (bool, error) {
	api, err := c.connect()
	if err != nil {
		return false, err
	}
	var namespace struct {
		Metadata struct{ Labels map[string]string }
	}
	code, err := api.Get(ctx, "/api/v1/namespaces/"+url.PathEscape(c.target.Namespace), &namespace)
	if err != nil && !denied(code) {
		return false, fmt.Errorf("read the namespace: %w", err)
	}
	return namespace.Metadata.Labels["ringctl/guard"] == "off", nil
}

// Guard returns the guard of the namespace; nil if none has stored its state. The state is that of this moment, also if
// the guard has not noticed a switch yet.
func (c *Cluster) Guard(ctx context.Context) (*model.Guard, error) {
	var g model.Guard
	if err := c.UpdateGuard(ctx, func(stored *model.Guard) { g = *stored }); err != nil || g.At.IsZero() {
		return nil, err
	}
	off, err := c.GuardOff(ctx)
	runs := func(p pod) bool {
		return strings.HasPrefix(p.Metadata.Name, g.Name+"-") && p.Metadata.DeletionTimestamp.IsZero()
	}
	missing := g.Listed && c.target.Selector == "" && !slices.ContainsFunc(c.pods.Last(), runs)
	switch {
	case err != nil:
		return nil, err
	case missing || time.Since(g.At) > guardTimeout:
		g.State = model.GuardGone
	case off:
		g.State = model.GuardOff
	case g.PausedBy != "":
		g.State = model.GuardPaused
	}
	g.Namespace = c.target.Namespace
	texts := []*string{&g.Name, (*string)(&g.State), &g.PausedBy, &g.Unflushed, &g.UnflushedReason, &g.Waits}
	for _, text := range texts {
		*text = printableLine(*text)
	}
	return &g, nil
}
