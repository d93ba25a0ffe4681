package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

const (
	// maxNodes and zones bound what can be added to a demo.
	maxNodes = 40
	zones    = "abcde"
)

var errStopping = errors.New("the demo is stopping")

// Names lists the processes, also those that do not run.
func (c *Cluster) Names() []string {
	c.nodes.mu.Lock()
	defer c.nodes.mu.Unlock()
	var names []string
	for _, l := range c.nodes.layout {
		names = append(names, l.name)
	}
	return names
}

// change calls f with a process that nothing else changes meanwhile.
func (n *nodes) change(name string, f func(i int, p *node) (string, error)) (string, error) {
	n.changing.RLock()
	defer n.changing.RUnlock()
	n.mu.Lock()
	i := slices.IndexFunc(n.layout, func(l process) bool { return l.name == name })
	var err error
	switch {
	case n.closed:
		err = errStopping
	case i < 0:
		err = fmt.Errorf("no process is named %s", name)
	case n.busy[name]:
		err = fmt.Errorf("%s is still starting or stopping", name)
	}
	if err != nil {
		n.mu.Unlock()
		return "", err
	}
	p := n.all[i]
	n.busy[name] = true
	n.mu.Unlock()
	defer func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.busy, name)
	}()
	return f(i, p)
}

// Kill ends a process at once, so that it stays in its rings.
func (c *Cluster) Kill(_ context.Context, name string) (string, error) {
	return c.nodes.change(name, func(_ int, p *node) (string, error) {
		if !p.running() {
			return "", fmt.Errorf("%s does not run", name)
		}
		p.kill()
		return "killed " + name, nil
	})
}

// Pause freezes a process, or continues a frozen one.
func (c *Cluster) Pause(_ context.Context, name string) (string, error) {
	return c.nodes.change(name, func(_ int, p *node) (string, error) {
		if !p.running() {
			return "", fmt.Errorf("%s does not run", name)
		}
		if err := freeze(p.cmd.Process, !p.paused); err != nil {
			return "", fmt.Errorf("pause %s: %w", name, err)
		}
		if p.paused = !p.paused; p.paused {
			return "paused " + name, nil
		}
		return "continued " + name, nil
	})
}

// Restart shuts a process down if it runs, and starts it with its data and its ports.
func (c *Cluster) Restart(ctx context.Context, name string) (string, error) {
	return c.nodes.change(name, func(i int, p *node) (string, error) {
		var addrs map[string]string
		if p != nil {
			p.stop()
			addrs = p.addrs
		}
		if err := c.nodes.launch(ctx, i, addrs); err != nil {
			return "", err
		}
		return "restarted " + name, nil
	})
}

// launch starts process i, which joins the running ones. With addrs, it tries their ports first.
func (n *nodes) launch(ctx context.Context, i int, addrs map[string]string) error {
	n.mu.Lock()
	l := n.layout[i]
	var seeds []string
	for _, p := range n.all {
		if p.running() && !n.busy[p.name] && p.addrs != nil {
			seeds = append(seeds, p.addrs["gossip"])
		}
	}
	n.mu.Unlock()
	p, err := n.start(ctx, l, strings.Join(seeds, ","), addrs)
	if err != nil && addrs != nil && ctx.Err() == nil { // a connection may have taken one of the ports
		p, err = n.start(ctx, l, strings.Join(seeds, ","), nil)
	}
	if err == nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.all[i] = p
	}
	return err
}

// Add starts another process with the target and the zone of the named one.
func (c *Cluster) Add(ctx context.Context, like string) (string, error) {
	return c.nodes.add(ctx, like, false)
}

// AddZone starts as many processes in a new zone as that of the named one has with its target.
func (c *Cluster) AddZone(ctx context.Context, like string) (string, error) {
	return c.nodes.add(ctx, like, true)
}

func (n *nodes) add(ctx context.Context, like string, newZone bool) (string, error) {
	n.changing.RLock()
	defer n.changing.RUnlock()
	first, names, err := n.reserve(like, newZone)
	if err != nil {
		return "", err
	}
	errs := make([]error, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		wg.Go(func() {
			errs[i] = n.launch(ctx, first+i, nil)
			n.mu.Lock()
			defer n.mu.Unlock()
			delete(n.busy, name)
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return "", err
	}
	return "added " + strings.Join(names, ", "), nil
}

// reserve appends new processes to the layout and marks them as busy. It returns the index of the first one.
func (n *nodes) reserve(like string, newZone bool) (first int, names []string, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return 0, nil, errStopping
	}
	added, err := additions(n.layout, like, newZone)
	first = len(n.layout)
	n.layout, n.all = slices.Concat(n.layout, added), append(n.all, make([]*node, len(added))...)
	for _, l := range added {
		n.busy[l.name], names = true, append(names, l.name)
	}
	return first, names, err
}

// additions returns the processes to add to a layout.
func additions(layout []process, like string, newZone bool) (added []process, err error) {
	i := slices.IndexFunc(layout, func(l process) bool { return l.name == like })
	if i < 0 {
		return nil, fmt.Errorf("no process is named %s", like)
	}
	target, zone := layout[i].target, layout[i].zone
	inZone := func(zone string) (n int) {
		for _, l := range layout {
			if l.target == target && l.zone == zone {
				n++
			}
		}
		return n
	}
	from, to := inZone(zone), inZone(zone)+1
	if newZone {
		free := strings.IndexFunc(zones, func(z rune) bool { return inZone(string(z)) == 0 })
		if free < 0 {
			return nil, fmt.Errorf("the demo has at most %d zones", len(zones))
		}
		from, to, zone = 0, from, zones[free:free+1]
	}
	if len(layout)+to-from > maxNodes {
		return nil, fmt.Errorf("the demo has at most %d processes", maxNodes)
	}
	for number := from; number < to; number++ {
		added = append(added, process{target, fmt.Sprintf("%s-%s-%d", target, zone, number), zone})
	}
	return added, nil
}
