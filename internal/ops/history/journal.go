package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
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

// minGap is the shortest time without a recorder that a reader reports. Noticing a change can take as long.
const minGap = 15 * time.Second

// journalFields are the fields that only the lines of a journal have.
type journalFields struct {
	Headline *headline `json:"headline,omitempty"`
	// Settings are by the key of the ring. Unused has the keys of the rings that no tenant uses.
	Settings map[string]settings `json:"settings,omitempty"`
	Unused   []string            `json:"unused,omitempty"`
	// Refused and Unresponsive are the addresses of the nodes that the writer has found dead. Gossip takes half a
	// minute longer to notice that.
	Refused      []string `json:"refused,omitempty"`
	Unresponsive []string `json:"unresponsive,omitempty"`
	// UnwatchedSince is set in the first line after a time without a recorder. It is the zero time if the start of
	// that time is unknown.
	UnwatchedSince *time.Time `json:"unwatchedSince,omitempty"`
}

func journalFieldsOf(s *model.Snapshot) journalFields {
	h := model.HeadlineOf(s)
	fields := journalFields{Headline: &headline{h.Verdict, h.Text, h.Writes, h.Queries}, Settings: settingsOf(s)}
	for i := range s.Rings {
		if s.Rings[i].Unused {
			fields.Unused = append(fields.Unused, s.Rings[i].Key)
		}
	}
	for i := range s.PartitionRings {
		if s.PartitionRings[i].Unused {
			fields.Unused = append(fields.Unused, s.PartitionRings[i].Key)
		}
	}
	failed := s.Probes().Failed
	for _, addr := range slices.Sorted(maps.Keys(failed)) {
		switch failed[addr] {
		case model.Refused:
			fields.Refused = append(fields.Refused, addr)
		case model.Unresponsive:
			fields.Unresponsive = append(fields.Unresponsive, addr)
		default: // the fault may be with the writer
		}
	}
	return fields
}

// applyTo adds what the writer knew to the options of a replay.
func (f *journalFields) applyTo(o model.Options) model.Options {
	if f.Headline == nil { // the line is not from a journal
		return o
	}
	o.Unused = f.Unused
	o.Failed = map[string]model.Contact{}
	for _, addr := range f.Refused {
		o.Failed[addr] = model.Refused
	}
	for _, addr := range f.Unresponsive {
		o.Failed[addr] = model.Unresponsive
	}
	return withSettings(o, f.Settings)
}

// headline is the part of [model.Headline] that a journal keeps.
type headline struct {
	Verdict model.Verdict `json:"verdict"`
	Text    string        `json:"text"`
	Writes  model.Service `json:"writes,omitempty"`
	Queries model.Service `json:"queries,omitempty"`
}

// asRecorded returns the headline for a replay. Journals of 0.8.0 have the state of the requests only in the text.
func (h headline) asRecorded() model.Headline {
	return model.Headline{Verdict: h.Verdict, Text: model.Printable(h.Text),
		Writes: cmp.Or(h.Writes, model.MayFail), Queries: cmp.Or(h.Queries, model.MayFail)}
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
	// unwatchedSince goes into the next line.
	unwatchedSince *time.Time

	writer *Writer
	text   *bytes.Buffer
	start  time.Time
	base   int // the bytes of the first snapshot
}

// Resume starts the journal again after a time in which no process has watched the cluster. lastWatched is the start of
// that time, or the zero time if it is unknown.
func (j *Journal) Resume(lastWatched time.Time) {
	*j = Journal{unwatchedSince: new(lastWatched.UTC())}
}

// Add returns the current recording with a snapshot added, or nil if the snapshot has no event. Guests such as ringctl
// are left out, so watching an idle cluster adds nothing.
func (j *Journal) Add(s *model.Snapshot) (*Recording, error) {
	view := withoutGuests(s.View())
	fields := journalFieldsOf(s)
	fields.UnwatchedSince = j.unwatchedSince
	now := *fields.Headline
	replayed := model.Build(view, fields.applyTo(model.Options{Now: s.At, Mode: model.Recorded, Previous: j.last}))
	if j.last != nil && now == j.headline && len(model.Changes(j.last, replayed)) == 0 {
		return nil, nil
	}
	if j.writer == nil || s.At.Sub(j.start) >= MaxRecordingAge || j.text.Len()-j.base > maxChanges {
		j.text, j.start, j.base = new(bytes.Buffer), s.At, 0
		j.writer = NewWriter(j.text)
	}
	if err := j.writer.add(s, view, fields); err != nil {
		return nil, err
	}
	if j.base == 0 {
		j.base = j.text.Len()
	}
	j.last, j.headline = replayed, now
	j.unwatchedSince = nil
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
