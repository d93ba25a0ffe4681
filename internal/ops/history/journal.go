package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/gossip"
	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// A journal is a history that has a line only where there is an event. Its lines also have the headline, and the
// settings by which the rings were judged, because a reader cannot ask the processes of that time.

// DefaultRetention is the time for which a journal keeps its events.
const DefaultRetention = 14 * 24 * time.Hour

// A recording of a journal ends after MaxRecordingAge, or when its changes exceed maxChanges bytes. So it is cheap to
// write again as a whole, and old ones can be removed.
const (
	MaxRecordingAge = time.Hour
	maxChanges      = 256 << 10
)

// headline is the part of [model.Headline] that a journal keeps.
type headline struct {
	Verdict model.Verdict `json:"verdict"`
	Text    string        `json:"text"`
}

func (h headline) String() string { return string(h.Verdict) + " " + model.Printable(h.Text) }

// settings are those of one ring.
type settings struct {
	HeartbeatTimeout  float64 `json:"heartbeatTimeoutSeconds"`
	ReplicationFactor int     `json:"replicationFactor,omitempty"`
	ZoneAware         bool    `json:"zoneAware,omitempty"`
}

func settingsOf(s *model.Snapshot) map[string]settings {
	all := map[string]settings{}
	for i := range s.Rings {
		r := &s.Rings[i]
		own := settings{HeartbeatTimeout: time.Duration(r.HeartbeatTimeout).Seconds(), ZoneAware: r.ZoneAware}
		if !r.Stateless && !r.Assumed && r.ReplicationFactor > 1 {
			own.ReplicationFactor = r.ReplicationFactor
		}
		all[r.Key] = own
	}
	return all
}

// withSettings adds recorded settings to the profiles of options. The profiles that the reader has given take priority.
func withSettings(o model.Options, recorded map[string]settings) model.Options {
	given := o.Profiles
	o.Profiles = map[string]model.Profile{}
	for key, s := range recorded {
		p := model.Profile{HeartbeatTimeout: time.Duration(s.HeartbeatTimeout * float64(time.Second))}
		if o.ReplicationFactor == 0 {
			p.ReplicationFactor = s.ReplicationFactor
		}
		if o.ZoneAware == nil {
			p.ZoneAware = &s.ZoneAware
		}
		o.Profiles[key] = p
	}
	for key, p := range given {
		o.Profiles[key] = p
	}
	return o
}

// Recording is a history that can be read by itself.
type Recording struct {
	Start time.Time
	Text  []byte
}

// Journal chooses the snapshots with events. The zero value is ready. It is not safe for concurrent use.
type Journal struct {
	last     *model.Snapshot // as a reader will see it
	headline headline

	writer *Writer
	text   *bytes.Buffer
	start  time.Time
	base   int // the bytes of the first snapshot
}

// Add returns the current recording with a snapshot added, or nil if the snapshot has no event. Guests such as ringctl
// are left out, so watching an idle cluster adds nothing.
func (j *Journal) Add(s *model.Snapshot) (*Recording, error) {
	view, h, rings := withoutGuests(s.View()), model.HeadlineOf(s), settingsOf(s)
	now := headline{h.Verdict, h.Text}
	replayed := model.Build(view, withSettings(model.Options{Now: s.At, Mode: model.Recorded, Previous: j.last}, rings))
	if j.last != nil && now == j.headline && len(model.Changes(j.last, replayed)) == 0 {
		return nil, nil
	}
	if j.writer == nil || s.At.Sub(j.start) >= MaxRecordingAge || j.text.Len()-j.base > maxChanges {
		j.text, j.start, j.base = new(bytes.Buffer), s.At, 0
		j.writer = NewWriter(j.text)
	}
	if err := j.writer.add(s, view, &now, rings); err != nil {
		return nil, err
	}
	if j.base == 0 {
		j.base = j.text.Len()
	}
	j.last, j.headline = replayed, now
	return &Recording{j.start, slices.Clip(j.text.Bytes())}, nil
}

func withoutGuests(v *gossip.View) *gossip.View {
	v.Nodes = slices.DeleteFunc(slices.Clone(v.Nodes), func(n wire.Node) bool { return model.IsGuest(n.Name) })
	return v
}

// RecordOperation returns a recording that has only one operation.
func RecordOperation(op *ringapi.Operation) (*Recording, error) {
	var text bytes.Buffer
	for _, document := range []any{header{Format: Format, At: op.At}, operationLine{op}} {
		if err := json.NewEncoder(&text).Encode(document); err != nil {
			return nil, fmt.Errorf("record: %w", err)
		}
	}
	return &Recording{op.At, text.Bytes()}, nil
}

// operationLine is a line of a history that is no snapshot.
type operationLine struct {
	Operation *ringapi.Operation `json:"operation"`
}
