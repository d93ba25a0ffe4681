package robustness

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ringctl/ringctl/engine/internal/app/assembly"
	"github.com/ringctl/ringctl/engine/internal/app/cli"
	"github.com/ringctl/ringctl/engine/internal/app/virtual"
)

// The exit codes of tempod backup and tempod restore.
const (
	exitOK         = 0
	exitIncomplete = 3
)

// backups is the model of the backup location.
type backups struct {
	kept []savedBackup // oldest first
	// unsaved are the deleted traces whose deletion no backup has yet, and saved are the other deleted traces.
	unsaved, saved []*sentTrace
}

type savedBackup struct {
	id    string
	code  int     // with which the backup has ended; its restore may repeat the warning
	spans []*span // that a restore must bring back, unless they have expired
}

// report is the JSON output of the commands.
type report struct {
	Error  string
	Result struct {
		ID            string
		Missing, Lost []string
	}
	Pruned struct {
		Dropped []string `json:"dropped_backups"`
	}
}

// runTempod runs a command of tempod with the configuration and the data directory of a node.
func (w *world) runTempod(n *node, args ...string) (code int, r report) {
	file := filepath.Join(w.root, "command.yaml")
	w.must(os.WriteFile(file, []byte(w.configuration(n)), 0o600))
	dir := w.newDirectory("command")
	if n.disk != nil {
		dir = n.disk.dir
	}
	args = append(args, "--config.file", file, "--data.dir", dir, "-o", "json")
	ctx := virtual.WithEnvironment(w.ctx, environment{w.outside, w.stores})
	var stdout, stderr bytes.Buffer
	w.blocking(func() { code = cli.Main(ctx, assembly.BuildInfo{}, args, &stdout, &stderr) })
	if err := json.Unmarshal(stdout.Bytes(), &r); err != nil {
		w.t.Fatalf("tempod %v printed %q and %q, want JSON", args, &stdout, &stderr)
	}
	w.note("  exit code %d %s %s %v %v", code, r.Result.ID, r.Error, r.Result.Missing, r.Result.Lost)
	return code, r
}

// commandNode returns a node on which the manual says to run the commands. It returns nil if there is none, and while
// the bucket hangs, because the operator would wait for the command forever.
func (w *world) commandNode() *node {
	if w.stores["traces"].condition == bucketHangs {
		return nil
	}
	return w.users.nextEntrance(w.entrances())
}

const backupLocation = "s3://backups"

func (w *world) backUp(step) {
	n := w.commandNode()
	if n == nil {
		return
	}
	began := request{time.Now(), time.Now()}
	present := slices.DeleteFunc(slices.Clone(w.model.spans), func(s *span) bool { return !s.required(began) })
	code, r := w.runTempod(n, "backup", "--to", backupLocation, "--wait", "1m")
	if r.Result.ID == "" || (code != exitOK && code != exitIncomplete) {
		return
	}
	w.counts["backups"]++
	b := &w.backups
	made := savedBackup{id: r.Result.ID, code: code}
	if len(b.kept) > 0 { // a backup takes over what the source has lost
		made.spans = slices.Clone(b.kept[len(b.kept)-1].spans)
	}
	if code == exitOK {
		made.spans = append(made.spans, present...)
	}
	b.kept, b.saved, b.unsaved = append(b.kept, made), append(b.saved, b.unsaved...), nil
}

func (w *world) prune(s step) {
	if b := &w.backups; len(b.kept) > 0 {
		_, r := w.runTempod(w.nodes[0], "backup", "prune", "--from", backupLocation, "--keep-last", s[1])
		b.kept = slices.DeleteFunc(b.kept, func(kept savedBackup) bool { return slices.Contains(r.Pruned.Dropped, kept.id) })
	}
}

func (b *backups) choose(which string) savedBackup {
	switch which {
	case "oldest":
		return b.kept[0]
	case "previous":
		return b.kept[max(len(b.kept)-2, 0)]
	}
	return b.kept[len(b.kept)-1]
}

func (w *world) merge(s step) {
	n := w.commandNode()
	if n == nil || len(w.backups.kept) == 0 {
		return
	}
	b := w.backups.choose(s[1])
	code, _ := w.runTempod(n, "restore", "--from", backupLocation, "--backup", b.id, "--merge", "--wait", "1m")
	if code == exitOK {
		w.counts["merges of a backup"]++
		w.restored(b, time.Now().Add(w.layout.waits().listed()))
	}
}

func (w *world) restored(b savedBackup, visible time.Time) {
	for _, s := range b.spans {
		if s.storedSince.IsZero() {
			s.uploadedAt = time.Now()
		}
	}
	stored(b.spans, visible)
}

func (w *world) rebuild(s step) {
	if len(w.backups.kept) == 0 {
		return
	}
	members := w.nodesWhere((*node).isMember)
	for _, n := range members {
		if n.process != nil {
			w.kill(n)
		}
		w.destroyDisk(n)
	}
	w.split(step{"split"})
	if w.kafka != nil { // the old topic belongs to the installation with the old bucket
		w.setKafka(step{"kafka", "up"})
		w.blocking(w.kafka.close)
		w.startBroker()
	}
	w.stores = map[string]*store{"traces": w.newBucket(), "backups": w.stores["backups"]}
	lost(w.model.spans)
	for _, s := range w.model.spans {
		s.uploadedAt = time.Time{}
	}
	for _, t := range w.model.traces {
		t.pinnedAt, t.hiddenFrom = time.Time{}, time.Time{}
	}
	w.backups.unsaved = nil

	b := w.backups.choose(s[1])
	code, r := w.runTempod(members[0], "restore", "--from", backupLocation, "--backup", b.id)
	if code != exitOK && code != b.code {
		w.violate(ruleComplete, "the restore into an empty bucket exits with %d, want 0: %+v", code, r)
	}
	w.counts["restores"]++
	w.restored(b, time.Now())
	for _, t := range w.backups.saved {
		t.hiddenFrom = time.Now()
	}
	for _, n := range members {
		w.launch(n)
	}
	w.awaitReady(members)
}
