// Package tenant validates tenant ids and resolves the limits of each tenant.
//
// [Valid] checks an id and [Split] the list of ids in a query ("a|b"). [Limits]
// holds all limits of a tenant, with the names of Tempo's overrides. [Overrides]
// resolves them from the entries of a runtime file.
//
// Unlike in Tempo, an entry is merged over the defaults: a tenant that sets only
// max_traces_per_user keeps the default rate limit.
package tenant

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Default is the tenant of all data when multi-tenancy is off.
const Default = "single-tenant"

// MaxLength is the longest tenant id in bytes.
const MaxLength = 150

// maxList bounds the tenants of one query.
const maxList = 100

var (
	// ErrMissing reports a missing tenant id. Tempo's clients look for its text.
	ErrMissing = errors.New("no org id")
	// ErrInvalid reports a malformed tenant id.
	ErrInvalid = errors.New("invalid tenant id")
)

// Valid checks a tenant id: 1 to 150 characters of 0-9, A-Z, a-z and
// ! - _ . * ' ( ), but neither "." nor "..". The error wraps [ErrMissing] or
// [ErrInvalid].
func Valid(id string) error {
	if id == "" {
		return ErrMissing
	}
	if len(id) > MaxLength {
		return fmt.Errorf("%w: %d bytes long, the limit is %d", ErrInvalid, len(id), MaxLength)
	}
	if id == "." || id == ".." {
		return fmt.Errorf("%w: %q is the name of a directory", ErrInvalid, id)
	}
	for i := range len(id) {
		if !allowed(id[i]) {
			return fmt.Errorf("%w %q: character %q at position %d is not allowed", ErrInvalid, id, id[i:i+1], i+1)
		}
	}
	return nil
}

func allowed(c byte) bool {
	switch {
	case '0' <= c && c <= '9', 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return true
	}
	return strings.IndexByte("!-_.*'()", c) >= 0
}

// WithoutMetadata returns the tenant of one entry of the header X-Scope-OrgID. Gateways of Grafana append metadata
// after a colon, as in "team-a:product=k6", which Tempo ignores.
func WithoutMetadata(entry string) string {
	id, _, _ := strings.Cut(entry, ":")
	return id
}

// One returns the tenant of a header that must name exactly one. The error wraps [ErrMissing] or [ErrInvalid].
func One(header string) (string, error) {
	if !strings.Contains(header, "|") {
		id := WithoutMetadata(header)
		return id, Valid(id)
	}
	ids, err := Split(header)
	if err != nil {
		return "", err
	}
	if len(ids) > 1 {
		return "", fmt.Errorf("%w %q: it names several tenants", ErrInvalid, header)
	}
	return ids[0], nil
}

// Split returns the tenants of a query, which are separated by "|", sorted and
// without duplicates. The error wraps [ErrMissing] or [ErrInvalid].
func Split(list string) ([]string, error) {
	if len(list) > maxList*(MaxLength+1) || strings.Count(list, "|") >= maxList {
		return nil, fmt.Errorf("%w: more than %d tenants in one list", ErrInvalid, maxList)
	}
	ids := strings.Split(list, "|")
	for i, id := range ids {
		ids[i] = WithoutMetadata(id)
		if err := Valid(ids[i]); err != nil {
			return nil, err
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}
