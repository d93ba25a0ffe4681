package generator

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// A shutdown is the usual reason why a sender gets no acknowledgement and repeats an export. So the spans that a
// generator remembers outlast it in a file. That is a protobuf message whose field n+1 has the fingerprints of table n
// of a [spanSet], as little-endian numbers.

const seenSuffix = ".seen"

func (i *instance) seenPath() string { return filepath.Join(i.g.cfg.Dir, i.tenant+seenSuffix) }

// saveSeen writes the file of a stopped instance.
func (i *instance) saveSeen() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	data := i.seen.encode()
	if len(data) == 0 {
		return nil
	}
	if err := durable.WriteFile(i.seenPath(), checksum.AddToProto(data)); err != nil {
		return fmt.Errorf("save the fingerprints of the counted spans: %w", err)
	}
	return nil
}

// restoreSeen reads and removes the file, if there is one.
func (i *instance) restoreSeen(now time.Time) error {
	data, err := os.ReadFile(i.seenPath())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.Remove(i.seenPath())
	}
	if err == nil {
		data, err = checksum.CutProto(data)
	}
	if err != nil {
		return err
	}
	return i.seen.decode(data, now)
}

func (s *spanSet) encode() (data []byte) {
	for n := range s.now {
		count := s.before[n].n + s.now[n].n
		if count == 0 {
			continue
		}
		data = protowire.AppendTag(data, protowire.Number(n+1), protowire.BytesType)
		data = protowire.AppendVarint(data, uint64(8*count))
		for _, slots := range [...][]uint64{s.before[n].slots, s.now[n].slots} {
			for _, h := range slots {
				if h != 0 {
					data = binary.LittleEndian.AppendUint64(data, h)
				}
			}
		}
	}
	return data
}

var errSeenFormat = errors.New("the file has an unknown format")

// decode remembers the spans for as long as if they had just been counted, because senders have waited for the restart.
func (s *spanSet) decode(data []byte, now time.Time) error {
	s.since = now
	for len(data) > 0 {
		number, kind, tag := protowire.ConsumeTag(data)
		if tag < 0 || kind != protowire.BytesType || int(number) > len(s.before) {
			return errSeenFormat
		}
		list, size := protowire.ConsumeBytes(data[tag:])
		if size < 0 || len(list)%8 != 0 {
			return errSeenFormat
		}
		for ; len(list) > 0; list = list[8:] {
			s.before[number-1].add(binary.LittleEndian.Uint64(list))
		}
		data = data[tag+size:]
	}
	return nil
}
