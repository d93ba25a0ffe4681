package ringadmin

import (
	"net/url"
	"strconv"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// formReader returns the request that the fields of a form name; nil if they name none. The same fields in the address
// of a page show the form. The reason is checked later, because it is typed there.
type formReader func(fields url.Values) (*request, error)

// ringForm reads dskit's field forget, and in addition everywhere and force.
func ringForm(r *Ring) formReader {
	return func(fields url.Values) (*request, error) {
		if !fields.Has("forget") {
			return nil, nil
		}
		f := ringapi.ForgetRequest{Instance: fields.Get("forget"), Reason: fields.Get("reason"),
			Force: fields.Get("force") == "true", Everywhere: fields.Get("everywhere") == "true"}
		return forgetRequest(r, f), ringapi.ValidateID("instance", f.Instance)
	}
}

// partitionForm reads dskit's actions change_state, change_state_and_lock and state_change_lock, and in addition
// remove_partition and remove_owner.
func partitionForm(r *PartitionRing) formReader {
	return func(fields url.Values) (*request, error) {
		if !fields.Has("action") {
			return nil, nil
		}
		action, reason, force := fields.Get("action"), fields.Get("reason"), fields.Get("force") == "true"
		if action == "remove_owner" {
			f := ringapi.OwnerRemoveRequest{Owner: fields.Get("owner_id"), Reason: reason, Force: force}
			return removeOwnerRequest(r, f), ringapi.ValidateID("owner", f.Owner)
		}
		id, err := parsePartition(fields.Get("partition_id"))
		if err != nil {
			return nil, err
		}
		if action == "remove_partition" {
			return removePartitionRequest(r, id, ringapi.PartitionRemoveRequest{Reason: reason, Force: force}), nil
		}
		f, err := partitionFields(fields, action)
		if err != nil {
			return nil, err
		}
		f.Reason, f.Force = reason, force
		return partitionRequest(r, id, f)
	}
}

// partitionFields reads the fields of dskit's actions.
func partitionFields(fields url.Values, action string) (f ringapi.PartitionRequest, _ error) {
	switch action {
	case "change_state":
	case "change_state_and_lock":
		f.Lock = new(true)
	case "state_change_lock":
		lock, err := strconv.ParseBool(fields.Get("locked"))
		if err != nil {
			return f, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "locked must be true or false"}
		}
		return ringapi.PartitionRequest{Lock: &lock}, nil
	default:
		return f, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "unknown action " + strconv.Quote(action),
			Hint: "change_state, change_state_and_lock, state_change_lock, remove_partition, remove_owner"}
	}
	f.State = fields.Get("partition_state")
	if _, ok := ringapi.ParsePartitionState(f.State); !ok {
		return f, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "unknown partition_state " + strconv.Quote(f.State),
			Hint: "use PartitionActive or PartitionInactive"}
	}
	return f, nil
}

func parsePartition(s string) (int32, error) {
	id, err := strconv.ParseInt(s, 10, 32)
	if err != nil || id < 0 {
		return 0, &ringapi.Error{Code: ringapi.CodeInvalid, Message: "invalid partition number " + strconv.Quote(s)}
	}
	return int32(id), nil
}
