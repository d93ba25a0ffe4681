package model

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/internal/cluster/product"
)

// A quorum of processes is not a quorum of copies. An instance that returns without its folder is a new one under an
// old name. It is ready at once, so the next one may stop, and after a rolling restart all copies are gone. A single
// such stop therefore counts as a loss, although two other copies remain: nothing will ever replace the third.

// Mounts lists the folders of a container that are volumes.
type Mounts struct {
	// Lasting is true for each folder whose volume outlives the pod, also on another node.
	Lasting map[string]bool
}

// keeps reports whether a folder outlives the pod. One that is relative or unknown does if any volume does.
func (m *Mounts) keeps(folder string) bool {
	folder = path.Clean(folder)
	innermost := ""
	anyLasts := false
	for mount, lasts := range m.Lasting {
		anyLasts = anyLasts || lasts
		if strings.HasPrefix(folder+"/", strings.TrimSuffix(mount, "/")+"/") && len(mount) > len(innermost) {
			innermost = mount
		}
	}
	if !path.IsAbs(folder) {
		return anyLasts
	}
	return m.Lasting[innermost]
}

// DataLoss returns the reason why a stop of some instances would destroy their recent data: their folder ends with
// their pod, and they do not upload it at shutdown. Without IDs it is about all instances. ok is false if none would
// lose anything, and if no platform shows their volumes.
func (s *Snapshot) DataLoss(r *Ring, ids ...string) (reason Reason, ok bool) {
	storage, losing := s.returningEmpty(r, ids, false)
	if len(losing) == 0 {
		return Reason{}, false
	}
	flush := storage.Flushes[0].Path
	return Reason{Code: ReasonDataLost, Ring: r.Name, Instances: losing, Setting: flush,
		Text: "the recent data of " + JoinSome(losing) + " would be lost: no volume that outlives the pod has it, " +
			"and it is not uploaded at shutdown",
		Remedy: "set " + flush + ": true, or put " + storage.Folder + " on a persistent volume"}, true
}

// uploadGap returns the cost of stopping instances whose recent data survives only as an upload, unless the product
// shows that to queries at once.
func (s *Snapshot) uploadGap(r *Ring, h *Hypothesis) []Reason {
	storage, uploading := s.returningEmpty(r, h.Stop, true)
	if h.Uploads && len(uploading) == 0 {
		storage, uploading = s.returningEmpty(r, h.Stop, false)
	}
	if len(uploading) == 0 || !s.keepsOwnCopies(r) {
		return nil
	}
	return []Reason{{Code: LimitSetting, Ring: r.Name, Setting: storage.Folder,
		Text: "an ingester returns without its recent data, so queries may miss that data for some minutes, " +
			"until they find its upload in the bucket",
		Remedy: "put " + storage.Folder + " on a persistent volume"}}
}

// storageOf describes the recent data of a ring's instances; nil if they are not needed to get it into the bucket.
// Kafka alone does not settle that: where ingesters build the blocks, one that returns empty goes on at its committed
// offset, and never reads the records again that it had not uploaded.
func (s *Snapshot) storageOf(r *Ring) *product.Storage {
	own := r.known().OwnRing(r.Key)
	builtElsewhere := func(p PartitionRing) bool {
		isUsedByRing := p.InstanceRing == r.Key && !p.Unused
		return isUsedByRing && !p.writesToOwners && r.known().Partitions(p.Key).BlockBuilders
	}
	if own == nil || r.Unused || slices.ContainsFunc(s.PartitionRings, builtElsewhere) {
		return nil
	}
	return own.Storage
}

// flushesItself reports whether a setting or a preStop hook uploads the data at shutdown. pod may be nil.
func flushesItself(storage *product.Storage, config ServerConfig, pod *Pod) bool {
	hasLifecycle := pod != nil && pod.Lifecycle != nil
	hooked := hasLifecycle && storage.Hook != nil && storage.Hook.MatchString(pod.Lifecycle.PreStop)
	return hooked || slices.ContainsFunc(storage.Flushes, func(c product.Condition) bool { return c.Shown(config) })
}

// DiskEndsWith reports whether a pod has recent data on a disk that no process reads after its deletion, so that the
// data depends on an upload. final is true if the pod does not return. It needs no response of the pod's process: an
// entry or a tombstone from the lifetime of the pod shows that it has taken writes.
func (s *Snapshot) DiskEndsWith(name string, final bool) bool {
	pod := s.Pod(name)
	if pod == nil || pod.Mounts == nil {
		return false
	}
	created := cmp.Or(pod.Lifecycle, &PodLifecycle{}).Created
	for n := range s.Rings {
		r := &s.Rings[n]
		// Without an exit, a tombstone is that of a drain, or of the previous pod.
		served := pod.LastExit != nil &&
			slices.ContainsFunc(r.Tombstones, func(t Tombstone) bool { return t.ID == name && t.At.After(created) })
		var config ServerConfig
		for k := range r.Instances {
			i := &r.Instances[k]
			own := i.Pod != nil && i.Pod.Name == name
			if own && !i.Drained() && i.Heartbeat.After(created) {
				served = true
			}
			if i.process != nil && (own || config == nil) {
				config = i.process.Config
			}
		}
		storage := s.storageOf(r)
		if !served || storage == nil {
			continue
		}
		if final || !pod.Mounts.keeps(config.Text(storage.Folder)) {
			return true
		}
	}
	return false
}

// returningEmpty returns those of some instances, or of all, whose folder ends with their pod, and that do or do not
// upload it at shutdown.
func (s *Snapshot) returningEmpty(r *Ring, ids []string, uploads bool) (*product.Storage, []string) {
	storage := s.storageOf(r)
	if storage == nil {
		return nil, nil
	}
	// An instance that is too busy to respond still has data. It is judged by the settings of another one.
	var other *Process
	for n := range r.Instances {
		other = cmp.Or(other, r.Instances[n].process)
	}
	return storage, r.idsWhere(func(i *Instance) bool {
		isSelected := len(ids) == 0 || slices.Contains(ids, i.ID)
		knowsMounts := i.Pod != nil && i.Pod.Mounts != nil
		if !isSelected || !knowsMounts || i.Drained() {
			return false
		}
		if i.process == nil && (other == nil || i.Health == Unhealthy) {
			return false
		}
		config := cmp.Or(i.process, other).Config
		_, shown := storage.Flushes[0].Holds(config)
		isFlushRequested := i.process != nil && i.process.Report != nil && i.process.Report.FlushRequested
		flushes := isFlushRequested || flushesItself(storage, config, i.Pod)
		return shown && flushes == uploads && !i.Pod.Mounts.keeps(config.Text(storage.Folder))
	})
}
