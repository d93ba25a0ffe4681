package recent

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/google/uuid"

	"github.com/ringctl/ringctl/engine/internal/storage/block"
	"github.com/ringctl/ringctl/engine/internal/storage/wal"
	"github.com/ringctl/ringctl/internal/spans/tenant"
)

// damagedSuffix ends the names of folders with blocks that cannot be opened.
const damagedSuffix = ".damaged"

// restore loads the finished blocks, then replays the log into heads.
func (s *Store) restore() error {
	s.loadLoss()
	s.loadTimes()
	done, err := s.loadBlocks()
	if err != nil {
		return err
	}
	lastWrite := s.wal.LastWrite()
	plan, err := s.planReplay()
	if err != nil {
		return err
	}
	info, err := s.wal.Replay(func(rec []byte) error { return s.replay(rec, plan, done) })
	var damage *wal.DamageError
	var isNoted bool
	if errors.As(err, &damage) {
		s.damaged = true
		isNoted = s.noteLogDamage(damage.Damage, lastWrite) == nil
		s.m.replayLost.Add(float64(len(damage.Damage)))
		s.log.Error("recent spans: the WAL is damaged; the rest of it was restored", "err", err)
	} else if err != nil {
		return err
	}
	for _, cut := range plan.added {
		if err := s.replay(appendCut(nil, cut.tenant, cut.id, nil), plan, done); err != nil {
			return err
		}
	}
	if err := s.adoptParts(); err != nil {
		return err
	}
	if info.Records > 0 {
		s.log.Info("recent spans restored", "log", info.String())
	}
	segment, err := s.wal.Rotate()
	if err != nil {
		return fmt.Errorf("start a WAL segment: %w", err)
	}
	s.segment.Store(segment)
	if s.cfg.BlockID == nil {
		s.times.segments = map[uint64]timeRange{segment - 1: s.times.stored}
	}
	s.findOtherFiles()
	s.removeWaited()
	for _, t := range s.tenants {
		arrival := lastWrite.UnixNano()
		if t.head.rows > 0 && !lastWrite.IsZero() && s.isOutdated(arrival, s.cfg.Now().Add(s.cfg.MaxAge)) {
			t.head.oldest = arrival
			signal(s.work) // cut them before new spans arrive
		}
		for _, b := range t.blocks {
			if b.after != 0 {
				b.after = segment // its cut is somewhere before
			}
		}
		for _, c := range t.cuts {
			c.after = segment
		}
	}
	if isNoted {
		s.dropDamagedLog()
	}
	return nil
}

// removeWaited removes the file in which the releases 0.3.0 to 0.7.0 named the tenants whose spans are older than the
// log suggests. Queries recognize such spans by their timestamps, as they do with other late spans.
func (s *Store) removeWaited() {
	if err := os.Remove(filepath.Join(s.cfg.Dir, "waited")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.logFailure("tidy", "", err)
	}
}

// dropDamagedLog moves all spans into blocks. Otherwise each start would find the damage again, also after the loss is
// accepted, and the damaged records could keep deleted traces.
func (s *Store) dropDamagedLog() {
	s.loadComplete() // the next start may not find the damage
	err := s.CutAll(context.Background())
	for _, t := range s.allTenants() {
		err = errors.Join(err, s.sealAll(t))
	}
	if err = errors.Join(err, s.trimLog()); err != nil {
		s.logFailure("seal", "", err)
	}
}

// loadBlocks opens the blocks of the folder and returns them by id. It renames
// blocks that cannot be opened, so that an operator can examine them. A store without a log removes all.
func (s *Store) loadBlocks() (map[block.ID]*localBlock, error) {
	done := map[block.ID]*localBlock{}
	tenants, err := os.ReadDir(s.blocksDir())
	if err != nil {
		return nil, fmt.Errorf("list tenants: %w", err)
	}
	for _, d := range tenants {
		if d.Type().IsRegular() || tenant.Valid(d.Name()) != nil {
			s.log.Warn("recent spans: an entry is not a tenant and is skipped", "path", filepath.Join(s.blocksDir(), d.Name()))
			continue
		}
		names, err := os.ReadDir(filepath.Join(s.blocksDir(), d.Name()))
		if err != nil { // without its blocks, queries would lack acknowledged spans and not say so
			return nil, fmt.Errorf("list the blocks of tenant %s: %w", d.Name(), err)
		}
		for _, n := range names {
			if err := s.loadBlock(d.Name(), n.Name(), done); err != nil {
				return nil, err
			}
		}
	}
	return done, nil
}

func (s *Store) loadBlock(tenantID, name string, done map[block.ID]*localBlock) error {
	dir := filepath.Join(s.blocksDir(), tenantID, name)
	switch {
	case !isBlockFolder(dir):
		s.log.Warn("recent spans: an entry is not a block and is skipped", "path", dir)
		return nil
	case strings.HasSuffix(name, tmpSuffix) || isOrphan(dir) || s.cfg.BlockID != nil:
		if err := os.RemoveAll(dir); err != nil {
			s.log.Error("recent spans: a directory that is not needed cannot be removed and is skipped", "err", err)
		}
		return nil
	case strings.HasSuffix(name, damagedSuffix):
		s.setAside.add(dir, tenantID)
		return nil
	}
	t, err := s.tenant(tenantID)
	if err != nil {
		return err
	}
	b, err := block.Open(context.Background(), s.bucket, tenantID, name, block.OpenOptions{Cache: s.cache})
	if isOutOfReach(err) {
		return fmt.Errorf("a local block cannot be read, and may have spans that are not in the bucket: %w", err)
	}
	if err != nil {
		s.damaged = true
		s.log.Error("recent spans: a local block cannot be opened and is set aside", "block", name, "tenant", tenantID, "err", err)
		if s.noteBlockDamage(dir) != nil {
			s.setAside.add(dir, tenantID)
			return nil
		}
		if err := errors.Join(os.RemoveAll(dir+damagedSuffix), os.Rename(dir, dir+damagedSuffix)); err != nil {
			return fmt.Errorf("set damaged block aside: %w", err)
		}
		s.setAside.add(dir+damagedSuffix, tenantID)
		return nil
	}
	lb := s.newLocalBlock(b, b.Meta().Created.UnixNano())
	if st, err := os.Stat(filepath.Join(dir, uploadedName)); err == nil {
		lb.uploaded, lb.toUpload = st.ModTime(), nil
	}
	t.blocks = append(t.blocks, lb)
	done[name] = lb
	return nil
}

// isOutOfReach reports whether an error says nothing about the content of a file: it is about its owner, a link in its
// place, or the limits of the process.
func isOutOfReach(err error) bool {
	causes := []error{os.ErrPermission, syscall.ELOOP, syscall.EMFILE, syscall.ENFILE, syscall.ENOMEM}
	return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
}

// isBlockFolder reports whether a path has the name that a store gives to the folder of a block. One that cannot be
// examined counts, so that opening it tells why.
func isBlockFolder(path string) bool {
	id, _, _ := strings.Cut(filepath.Base(path), ".")
	info, err := os.Stat(path)
	return (err != nil || info.IsDir()) && uuid.Validate(id) == nil
}

// replay applies one record of the log.
func (s *Store) replay(rec []byte, plan *replayPlan, done map[block.ID]*localBlock) error {
	r, err := parseRecord(rec)
	if err != nil {
		s.damaged = true
		s.m.replayLost.Inc()
		s.log.Error("recent spans: a WAL record cannot be decoded and is skipped", "err", err)
		return nil
	}
	t, err := s.tenant(r.tenant)
	if err != nil {
		return err
	}
	if r.kind == recordPush {
		if err := s.spill(t, plan, done); err != nil {
			return err
		}
		s.bytes.Add(int64(len(r.otlp)))
		_, err := s.addToHead(t, r.otlp, false, 0, nil)
		return err
	}
	if cuts := plan.cuts[t.id]; len(cuts) > 0 {
		plan.cuts[t.id] = cuts[1:]
	}
	return s.replayCut(t, r, plan, done)
}

// replayCut empties a head: into the block of the cut, unless that exists.
func (s *Store) replayCut(t *tenantState, r record, plan *replayPlan, done map[block.ID]*localBlock) error {
	t.mu.Lock()
	err := s.moveHead(t, r.id, r.held, 1)
	t.mu.Unlock()
	if err != nil {
		return err
	}
	if b := done[r.id]; b != nil {
		b.after = 1
		s.replaceCut(t, t.cuts[len(t.cuts)-1], nil)
		return nil
	}
	return s.sealReplayed(t, plan)
}
