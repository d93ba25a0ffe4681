package register

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// savedRecords is the content of [Config].File. It matters if all processes stop while the bucket is down.
type savedRecords struct {
	Records []entry `json:"records"`
}

func (r *Register) loadFile() {
	var saved savedRecords
	text, err := os.ReadFile(r.cfg.File)
	if err == nil {
		err = errors.Join(checksum.CheckJSON(text), json.Unmarshal(text, &saved))
	}
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			r.log.Warn("the saved records of replicas are ignored; the bucket has them too", "path", r.cfg.File, "err", err)
		}
		return
	}
	for i := range saved.Records {
		h := &saved.Records[i]
		// The bucket may have removed the closing record of an older one.
		if objectName.MatchString(objectOf(&h.Holder).name()) && time.Since(time.UnixMilli(h.Version)) < keepClosed {
			r.learn(h)
		}
	}
	r.unsaved = false
}

// saveFile writes the records that count, and those that the bucket lacks. A process works without the file, as on a
// read-only file system.
func (r *Register) saveFile() {
	r.saving.Lock()
	defer r.saving.Unlock()
	var saved savedRecords
	r.mu.Lock()
	unsaved := r.unsaved
	for _, rec := range r.records {
		if unsaved && !r.isForeign(rec) && rec.isUnfinished() {
			saved.Records = append(saved.Records, rec.entry)
		}
	}
	r.unsaved = false
	r.mu.Unlock()
	if !unsaved {
		return
	}
	text, err := json.Marshal(saved)
	if err == nil {
		text = checksum.AddToJSON(text)
		err = errors.Join(os.MkdirAll(filepath.Dir(r.cfg.File), 0o700), durable.WriteFile(r.cfg.File, text))
	}
	if err != nil {
		r.log.Debug("the records of replicas are not saved", "err", err)
	}
}
