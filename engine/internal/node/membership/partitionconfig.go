package membership

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/ring"
)

// PartitionConfig configures a [Partition]. Start from [DefaultPartitionConfig].
type PartitionConfig struct {
	// Key is the partition ring's key, for example "collectors/livestore-partitions".
	Key string
	// Name is the ring's name in metrics. Empty: the key.
	Name string
	// Partition is the number of the partition.
	Partition int32
	// OwnerID is the owner's name in the ring: the instance id, or "instance/partition" for an instance
	// with several partitions.
	OwnerID string
	// MinOwners and MinOwnersDuration: a pending partition becomes active after it has had this number of
	// owners for this time.
	MinOwners         int
	MinOwnersDuration time.Duration
	// DeleteInactiveAfter deletes other partitions that have been inactive and without owners for this
	// time. Zero: never.
	DeleteInactiveAfter time.Duration
	// Instances returns the instance ring of the owners, normally through the Ring method of the [Instance]
	// of this process. Owners that are missing there for ForgetOwnersAfter are removed, because a crashed
	// owner would otherwise prevent the deletion of its partition. Nil or zero: never.
	Instances         func() *ring.Ring
	ForgetOwnersAfter time.Duration
	// PollInterval is the interval between reconciliations.
	PollInterval time.Duration
	// CreateOnStartup creates the partition if it is missing; otherwise Run waits for it.
	CreateOnStartup bool
	// ActivateOnStartup activates the partition at the start if it is INACTIVE and not locked. Set it if the
	// environment starts an owner only when its partition is wanted.
	ActivateOnStartup bool
	// RemoveOwnerOnShutdown removes the owner at shutdown.
	RemoveOwnerOnShutdown bool
	// Unused reports whether no tenant uses the partitions of the ring. A partition then disappears with its last
	// owner, unless it is INACTIVE or locked. Nil: they are in use.
	Unused func() bool
	// Readable returns an error while this owner could not serve the partition's data. The owner then does not activate
	// the partition. It must not block. Nil: it always can.
	Readable func() error
	// MarkerFile stores across restarts that a downscale is prepared, see [Partition.PrepareDownscale].
	// Empty: not stored.
	MarkerFile string
	// StateFile keeps an INACTIVE state and a lock for the case that the ring is lost. Empty: not stored.
	StateFile string

	replaced func(instance string) bool // see [Partition.SetReplaced]
}

// DefaultPartitionConfig returns Tempo's defaults: one owner for 10 s, a reconciliation every 5 s, deletion
// after 13 h, creation at the start, and removal of the owner at shutdown. In addition, owners without
// instance are removed after an hour, if Instances is set.
func DefaultPartitionConfig() PartitionConfig {
	return PartitionConfig{
		MinOwners:             1,
		MinOwnersDuration:     10 * time.Second,
		DeleteInactiveAfter:   13 * time.Hour,
		ForgetOwnersAfter:     time.Hour,
		PollInterval:          5 * time.Second,
		CreateOnStartup:       true,
		RemoveOwnerOnShutdown: true,
	}
}

func (c PartitionConfig) Validate() error {
	var errs []error
	check := func(bad bool, format string, args ...any) {
		if bad {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	check(c.Key == "", "the partition ring key is empty")
	check(c.OwnerID == "", "the owner id is empty")
	check(c.Partition < 0 || c.Partition >= ring.MaxSpreadInstances, "partition %d is not between 0 and %d",
		c.Partition, ring.MaxSpreadInstances-1)
	check(c.MinOwners < 1, "min owners %d must be at least 1", c.MinOwners)
	check(c.MinOwnersDuration < 0, "min owners duration %s must not be negative", c.MinOwnersDuration)
	check(c.DeleteInactiveAfter < 0, "delete inactive after %s must not be negative", c.DeleteInactiveAfter)
	check(c.ForgetOwnersAfter < 0, "forget owners after %s must not be negative", c.ForgetOwnersAfter)
	check(c.PollInterval <= 0, "poll interval %s must be positive", c.PollInterval)
	if len(errs) > 0 {
		return fmt.Errorf("ownership in partition ring %q: %w", c.Key, errors.Join(errs...))
	}
	return nil
}

func (c PartitionConfig) name() string {
	if c.Name != "" {
		return c.Name
	}
	return c.Key
}

// PartitionOf returns the partition of an instance: the number at the end of its name, which is the ordinal
// of a StatefulSet's pod.
func PartitionOf(instanceID string) (int32, error) {
	m := regexp.MustCompile(`-(\d+)$`).FindStringSubmatch(instanceID)
	if m == nil {
		return 0, fmt.Errorf("instance id %q does not end in a dash and a partition number; "+
			"set the partition explicitly", instanceID)
	}
	n, err := strconv.ParseInt(m[1], 10, 32)
	if err != nil {
		return 0, fmt.Errorf("instance id %q: partition number: %w", instanceID, err)
	}
	return int32(n), nil
}
