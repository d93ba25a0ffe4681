package backup

import (
	"context"
	"slices"
	"time"
)

// Summary describes a backup. Own counts the bytes that no later backup shares.
type Summary struct {
	ID         string
	Began      time.Time
	Source     Source
	Blocks     int
	Bytes, Own int64
	Missing    []string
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
