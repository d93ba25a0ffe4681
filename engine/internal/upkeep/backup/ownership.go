package backup

import (
	"context"
	"regexp"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
)

const (
	// ownPrefix starts the names of the objects in which backups describe themselves.
	ownPrefix = "~backup/"
	// uploadPrefix precedes "<run>/<tenant>/<block id>" in the name of an upload note, which has the format of a record.
	uploadPrefix = ownPrefix + "uploads/"
)

var runID = regexp.MustCompile(`^[0-9]{6,}-[0-9a-f]{4}$`)

// proofs has, for each block that a backup has written, the names of its record and its upload notes.
//
// People share buckets, and "postgres/<UUID>/base.tar" looks like a part of a block. So a name proves nothing, and
// neither does a meta.json. A run writes an upload note before the first object of a block, and a record after the
// block's check. Pruning removes both only after the objects. So wherever a command is interrupted, each object of a
// block that a backup has written is named by one of the two. All other objects belong to someone else: no backup
// takes them in, and pruning leaves them.
type proofs map[blockKey][]string

func (l listing) proofs() proofs {
	all := proofs{}
	add := func(folder, proof string) {
		if k, ok := blockOf(folder + "/"); ok && k.folder() == folder+"/" {
			all[k] = append(all[k], proof)
		}
	}
	for _, o := range l.below(recordPrefix) {
		add(strings.TrimPrefix(o.Name, recordPrefix), o.Name)
	}
	for _, o := range l.below(uploadPrefix) {
		if _, folder, ok := cutRun(o.Name, uploadPrefix); ok {
			add(folder, o.Name)
		}
	}
	return all
}

func (p proofs) has(k blockKey) bool { return len(p[k]) > 0 }

// cutRun splits a name of the form "<prefix><run>/<rest>".
func cutRun(name, prefix string) (id, rest string, ok bool) {
	name, ok = strings.CutPrefix(name, prefix)
	id, rest, _ = strings.Cut(name, "/")
	return id, rest, ok && runID.MatchString(id)
}

// noteUpload records that this run is about to write the objects of a block.
func (r *run) noteUpload(ctx context.Context, k blockKey, objects []objectSum) error {
	if _, isNoted := r.noted.LoadOrStore(k, true); isNoted { // some stores forbid overwriting
		return nil
	}
	return writeJSON(ctx, r.b, uploadPrefix+r.next.ID+"/"+k.Tenant+"/"+k.ID, record{version, objects})
}

// usualObjects names the objects of a block in tempod's format.
func usualObjects() []objectSum {
	return []objectSum{{Name: block.DataName}, {Name: block.ResourcesName}, {Name: block.MetaName}}
}

// written returns the objects in the folder of a block that its proofs name. A proof that is damaged, or empty as
// earlier releases first wrote it, still names the block, and stands for the usual objects.
func (c *Copy) written(ctx context.Context, k blockKey, proofs []string) (found listing, _ error) {
	named := map[string]bool{}
	for _, name := range proofs {
		var rec record
		if err := readJSON(ctx, c.b, name, &rec); isDamage(err) {
			rec.Objects = usualObjects()
		} else if err != nil {
			return nil, err
		}
		for _, o := range rec.Objects {
			named[k.folder()+o.Name] = true
		}
	}
	for _, o := range c.below(k.folder()) {
		if named[o.Name] {
			found = append(found, o)
		}
	}
	return found, nil
}

// Usage divides the destination between the backups and everything else.
type Usage struct {
	Bytes        int64 `json:"bytes"`
	OtherObjects int   `json:"other_objects"`
	OtherBytes   int64 `json:"other_bytes"`
}

// usage judges by folders and reads nothing, so it is only good for showing sizes.
func (l listing) usage() (u Usage) {
	proofs := l.proofs()
	for _, o := range l {
		if k, _ := blockOf(o.Name); proofs.has(k) || strings.HasPrefix(o.Name, ownPrefix) || isState(o.Name) {
			u.Bytes += o.Size
			continue
		}
		u.OtherObjects++
		u.OtherBytes += o.Size
	}
	return u
}
