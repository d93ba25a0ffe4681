package buckets

import (
	"github.com/ringctl/ringctl/engine/internal/app/config"
	"github.com/ringctl/ringctl/engine/internal/bucket/diskspace"
	"github.com/ringctl/ringctl/engine/internal/upkeep/backup"
)

// RestoreDisk returns the disk that a restore writes to, or nil for object storage.
func RestoreDisk(cfg *config.Config) backup.Disk {
	storage := &cfg.Storage.Trace
	if storage.Backend != "local" {
		return nil
	}
	c := diskspace.Config{Dir: storage.Local.Path, KeepPercent: cfg.Worker.Compaction.MinFreePercent}
	return restoreDisk{diskspace.New(c)}
}

type restoreDisk struct{ disk *diskspace.Disk }

// Room implements backup.Disk. It leaves the reserve free and half as much again, so that tempod accepts spans. With
// retention by free space it leaves the floor free, because tempod would delete the blocks beyond that at once.
func (d restoreDisk) Room() backup.Space {
	u := d.disk.Usage()
	if u.Size.Bytes == 0 {
		return backup.Unlimited
	}
	reserve := u.Reserve()
	room := u.Free.Minus(reserve).Minus(diskspace.Amount{Bytes: reserve.Bytes / 2, Inodes: reserve.Inodes / 2})
	if u.KeepPercent > 0 {
		room = diskspace.Amount{}.Minus(u.BelowFloor())
	}
	if u.Size.Inodes == 0 {
		room.Inodes = backup.Unlimited.Files
	}
	return backup.Space{Bytes: room.Bytes, Files: room.Inodes}
}

// IsFull implements backup.Disk.
func (restoreDisk) IsFull(err error) bool { return diskspace.IsFull(err) }
