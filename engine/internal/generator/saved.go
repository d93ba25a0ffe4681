package generator

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// savedFamilies builds the file with the metrics of a tenant, in the protobuf form of Prometheus' exposition format.
type savedFamilies struct {
	families []encodedFamily
	err      error // the first of add
}

// encodedFamily is one message. Protobuf messages concatenate, so each part adds its series.
type encodedFamily struct {
	name  string
	parts [][]byte
	size  int
}

// add encodes families. It joins those of one name, because a restart takes only one message for each.
func (s *savedFamilies) add(families ...*dto.MetricFamily) {
	for _, f := range families {
		at := slices.IndexFunc(s.families, func(e encodedFamily) bool { return e.name == f.GetName() })
		if at < 0 {
			at = len(s.families)
			s.families = append(s.families, encodedFamily{name: f.GetName()})
		} else {
			f = &dto.MetricFamily{Metric: f.Metric}
		}
		part, err := proto.Marshal(f)
		s.err = cmp.Or(s.err, err)
		e := &s.families[at]
		e.parts, e.size = append(e.parts, part), e.size+len(part)
	}
}

// write replaces the file, or removes it if there are no families.
func (s *savedFamilies) write(path string) error {
	if s.err != nil {
		return s.err
	}
	if len(s.families) == 0 {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	most := checksum.ProtoSize
	for _, f := range s.families {
		most += binary.MaxVarintLen64 + f.size
	}
	data := make([]byte, 0, most)
	for i, f := range s.families {
		if i == len(s.families)-1 { // its last field is the checksum of the file
			f.size += checksum.ProtoSize
		}
		data = binary.AppendUvarint(data, uint64(f.size))
		for _, part := range f.parts {
			data = append(data, part...)
		}
	}
	return durable.WriteFile(path, checksum.AddToProto(data))
}

func readFamilies(path string) ([]*dto.MetricFamily, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		_, err = checksum.CutProto(data)
	}
	if err != nil {
		return nil, err
	}
	var all []*dto.MetricFamily
	for d := expfmt.NewDecoder(bytes.NewReader(data), expfmt.NewFormat(expfmt.TypeProtoDelim)); ; {
		f := &dto.MetricFamily{}
		if err := d.Decode(f); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		f.ProtoReflect().SetUnknown(nil) // the checksum
		all = append(all, f)
	}
}
