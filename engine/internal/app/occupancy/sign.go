package occupancy

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/durable"
)

const (
	signPrefix = bucket.ClusterIDPrefix + "running-"
	knockName  = bucket.ClusterIDPrefix + "knock"
	maxObject  = 16 << 10
	// requestTimeout bounds a step that makes a few requests, and leaveTimeout the delay of a shutdown.
	requestTimeout = 30 * time.Second
	leaveTimeout   = 3 * time.Second
)

// Sign says that a replica uses the bucket.
type Sign struct {
	Instance string `json:"instance"`
	Ring     string `json:"ring"`
	Addr     string `json:"addr"`             // in that ring
	Gossip   string `json:"gossip,omitempty"` // the address of its gossip port
	// Since orders the installations: of two that run, the one with the lower number keeps the bucket. It is about the
	// time at which the installation took the bucket, in Unix nanoseconds. New processes adopt it from their cluster.
	Since int64 `json:"since,string"`
	// Beat is random, and changes with each write.
	Beat string `json:"beat"`
}

// signName returns the name of the sign of a process. The next process on the same disk gets the same name. The lock of
// the WAL proves to it that this one has ended, so it need not knock.
func signName(file string, self Sign) string {
	disk, err := os.ReadFile(file)
	if err != nil || len(disk) == 0 {
		disk = []byte(rand.Text() + "\n")
		if os.MkdirAll(filepath.Dir(file), 0o700) == nil {
			_ = durable.WriteFile(file, disk) // without the file, the next process knocks
		}
	}
	sum := sha256.Sum256(fmt.Appendf(disk, "%s\n%s", self.Ring, self.Instance))
	return fmt.Sprintf("%s%x", signPrefix, sum[:8])
}

// readSign returns the sign in an object. A damaged sign counts as the sign of another installation. If its writer is
// running, the writer repairs it at the next knock.
func (o *Occupancy) readSign(ctx context.Context, name string) (s Sign, _ error) {
	text, err := bucket.ReadAll(ctx, o.cfg.Bucket, name, maxObject)
	if err != nil && !errors.Is(err, bucket.ErrTooLarge) {
		return s, err
	}
	if json.Unmarshal(text, &s) != nil {
		s = Sign{}
	}
	return s, nil
}

func (o *Occupancy) knock(ctx context.Context) error {
	text := rand.Text()
	return o.cfg.Bucket.Put(ctx, knockName, strings.NewReader(text), int64(len(text)))
}

// respond keeps the sign of this process, and rewrites it after each knock.
func (o *Occupancy) respond(ctx context.Context) {
	var last []byte
	for clock.Sleep(ctx, o.cfg.Poll) == nil {
		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		knock := last
		if o.speaks() {
			if text, err := bucket.ReadAll(limited, o.cfg.Bucket, knockName, maxObject); err == nil {
				knock = text
			}
		}
		if o.updateSign(limited, !bytes.Equal(knock, last)) == nil {
			last = knock
		}
		cancel()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveTimeout)
	defer cancel()
	o.since.Store(0)
	_ = o.updateSign(ctx, false) // the next process removes a sign that stays
}

func (o *Occupancy) speaks() bool {
	return o.name != "" && o.since.Load() != 0 && o.cfg.Cluster.Speaks()
}

// updateSign writes or removes the sign of this process, unless the bucket is up to date and no new beat is due.
func (o *Occupancy) updateSign(ctx context.Context, beats bool) error {
	o.writing.Lock()
	defer o.writing.Unlock()
	if !o.speaks() {
		if o.written == (Sign{}) {
			return nil
		}
		err := o.cfg.Bucket.Delete(ctx, o.name)
		if err == nil {
			o.written = Sign{}
		}
		return err
	}
	s := o.cfg.Self
	s.Since, s.Beat = o.since.Load(), rand.Text()
	if s.Since == o.written.Since && !beats {
		return nil
	}
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	o.written = o.cfg.Self // a write that fails may still have stored the object
	if err := o.cfg.Bucket.Put(ctx, o.name, bytes.NewReader(text), int64(len(text))); err != nil {
		return err
	}
	o.written = s
	return nil
}
