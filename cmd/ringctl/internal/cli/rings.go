package cli

import (
	"errors"
	"strconv"
	"strings"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/ops/resolve"
	"github.com/ringctl/ringctl/internal/support/shell"
)

// FindRing finds an instance ring by name, or returns an error that suggests one.
func FindRing(s *model.Snapshot, name string) (*model.Ring, error) {
	name, _ = resolve.Ring(s, name)
	if r, ok := s.Ring(name); ok {
		return r, nil
	}
	e := &model.Error{Code: model.CodeNotFound, Op: "ring " + name, Err: errors.New("not found")}
	if pr, ok := s.PartitionRing(name); ok {
		e.Err, e.Hint = errors.New("this is a partition ring"), shell.Join("ringctl", "partitions", pr.Name)
		return nil, e
	}
	if ids := resolve.Find(s, "", name); len(ids) == 1 && resolve.IsID(s, ids[0]) {
		e.Err, e.Hint = errors.New("this is an instance"), shell.Join("ringctl", "explain", "member", ids[0])
		return nil, e
	}
	if names := RingNames(s); len(names) > 0 {
		e.Hint = "existing rings: " + strings.Join(names, ", ")
		return nil, Suggest(e, name, names)
	}
	e.Hint = s.MissingRings()
	return nil, e
}

// FindPartitionRings returns the named partition ring, or all of them.
func FindPartitionRings(s *model.Snapshot, args []string) ([]*model.PartitionRing, error) {
	var out []*model.PartitionRing
	name, _ := resolve.Ring(s, First(args))
	for i := range s.PartitionRings {
		if r := &s.PartitionRings[i]; len(args) == 0 || r.Name == name || r.Key == name {
			out = append(out, r)
		}
	}
	if len(out) > 0 {
		return out, nil
	}
	if len(args) == 0 {
		return nil, &model.Error{Code: model.CodeNotFound, Op: "partitions", Err: errors.New("this cluster has no partition ring")}
	}
	e := &model.Error{Code: model.CodeNotFound, Op: "partition ring " + args[0], Err: errors.New("not found")}
	if names := PartitionRingNames(s); len(names) > 0 {
		e.Hint = "existing partition rings: " + strings.Join(names, ", ")
		return nil, Suggest(e, args[0], names)
	}
	return nil, e
}

// ParsePartition reads the number of a partition.
func ParsePartition(s string) (int32, error) {
	id, err := strconv.ParseInt(s, 10, 32)
	if err != nil || id < 0 {
		return 0, UsageError("invalid partition number %q", s)
	}
	return int32(id), nil
}
