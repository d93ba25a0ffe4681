package backup

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// Summary describes a backup. Own counts the bytes that no later backup shares.
type Summary struct {
	ID      string    `json:"id"`
	Began   time.Time `json:"began,omitzero"`
	Source  Source    `json:"source"`
	Tenants []string  `json:"tenants"`
	Blocks  int       `json:"blocks"`
	Bytes   int64     `json:"bytes"`
	Own     int64     `json:"own_bytes"`
	Missing []string  `json:"missing"`
}

// List describes the backups, the oldest first. It also returns the size of the copy.
func (c *Copy) List(ctx context.Context) (all []Summary, _ Usage, _ error) {
	seen := map[string]bool{}
	for _, id := range slices.Backward(c.IDs()) {
		m, err := c.Read(ctx, id)
		if isDamage(err) {
			m = &Manifest{Missing: []string{"everything: " + err.Error()}}
		} else if err != nil {
			return nil, Usage{}, err
		}
		s := Summary{ID: id, Began: m.Began, Source: m.Source, Blocks: len(m.Blocks), Missing: m.Missing}
		s.Tenants = m.tenants()
		for _, f := range m.files() {
			s.Bytes += f.Bytes
			if !seen[f.Stored] {
				s.Own += f.Bytes
			}
			seen[f.Stored] = true
		}
		all = append(all, s)
	}
	slices.Reverse(all)
	return all, c.usage(), nil
}

// Status describes how current a backup is.
type Status struct {
	ID     string    `json:"id"`
	Began  time.Time `json:"began,omitzero"` // zero if it is unknown
	Latest string    `json:"latest"`         // the ID of the latest backup
	// Unfinished has the runs after the latest backup. They have failed, or are in progress.
	Unfinished []UnfinishedRun `json:"unfinished_runs"`
}

// UnfinishedRun is a run without a manifest.
type UnfinishedRun struct {
	ID    string    `json:"id"`
	Began time.Time `json:"began"`
}

// Status describes a backup, or the latest if id is empty.
func (c *Copy) Status(ctx context.Context, id string) (Status, error) {
	s := Status{ID: cmp.Or(id, c.latest()), Latest: c.latest(), Unfinished: []UnfinishedRun{}}
	m, err := c.Read(ctx, id)
	if err == nil {
		s.Began = m.Began
	} else if !isDamage(err) {
		return s, err
	}
	for _, id := range c.Unfinished() {
		mark, _ := c.find(runPrefix + id + markSuffix)
		s.Unfinished = append(s.Unfinished, UnfinishedRun{id, mark.Modified.UTC()})
	}
	return s, nil
}
