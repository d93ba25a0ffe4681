package s3

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	s3rules "github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/ringctl/ringctl/engine/internal/bucket"
)

// LifecycleRules returns the rules that apply to objects with the configured tags.
func LifecycleRules(ctx context.Context, c Config) ([]bucket.LifecycleRule, error) {
	next, err := transport(&c)
	if err != nil {
		return nil, err
	}
	document := &lifecycleDocument{next: next}
	b, err := open(ctx, c, document)
	if err != nil {
		return nil, err
	}
	all, err := b.core.GetBucketLifecycle(ctx, b.name)
	if minio.ToErrorResponse(err).Code == "NoSuchLifecycleConfiguration" {
		return nil, nil
	}
	if err != nil {
		return nil, b.wrapError(ctx, "read the lifecycle rules of", "", err)
	}
	var transitions struct {
		Rules []struct{ Transition []s3rules.Transition } `xml:"Rule"`
	}
	if err := xml.Unmarshal(document.text, &transitions); err != nil {
		return nil, fmt.Errorf("s3: read the lifecycle rules: %w", err)
	}
	lacks := func(tag s3rules.Tag) bool { return tag.Key != "" && b.put.UserTags[tag.Key] != tag.Value }
	var rules []bucket.LifecycleRule
	for i, r := range all.Rules {
		filter := r.RuleFilter
		if r.Status != "Enabled" || lacks(filter.Tag) || slices.ContainsFunc(filter.And.Tags, lacks) {
			continue
		}
		add := func(days s3rules.ExpirationDays, date time.Time) {
			if !date.IsZero() { // from then on, it takes each new object too
				days = 0
			}
			prefix := r.Prefix + filter.Prefix + filter.And.Prefix // at most one is set
			rules = append(rules, bucket.LifecycleRule{Name: r.ID, Days: int(days), Prefix: prefix})
		}
		if e := r.Expiration; e.Days > 0 || !e.Date.IsZero() {
			add(e.Days, e.Date.Time)
		}
		if t, ok := firstArchive(transitions.Rules[i].Transition); ok {
			add(t.Days, t.Date.Time)
		}
	}
	return rules, nil
}

// firstArchive returns the earliest transition after which reads fail.
func firstArchive(all []s3rules.Transition) (first s3rules.Transition, ok bool) {
	for _, t := range all {
		isArchive := t.StorageClass == "GLACIER" || t.StorageClass == "DEEP_ARCHIVE"
		if isArchive && (!ok || t.Days < first.Days) {
			first = t
			ok = true
		}
	}
	return first, ok
}

// lifecycleDocument keeps the response with the lifecycle rules, because the library reads only the last transition of
// each rule.
type lifecycleDocument struct {
	next http.RoundTripper
	text []byte
}

// RoundTrip implements http.RoundTripper.
func (d *lifecycleDocument) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := d.next.RoundTrip(r)
	if err != nil || !r.URL.Query().Has("lifecycle") {
		return resp, err
	}
	defer resp.Body.Close()
	d.text, err = io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	resp.Body = io.NopCloser(bytes.NewReader(d.text))
	return resp, nil
}

// Versions describes what a bucket does with the objects that are deleted or replaced.
type Versions int

// The states of a bucket.
const (
	// Unversioned buckets keep nothing.
	Unversioned Versions = iota
	// VersionsExpire by lifecycle rules, and so do the delete markers, for all objects of tempod.
	VersionsExpire
	// VersionsStay, or the delete markers do, as far as the rules can be read.
	VersionsStay
)

// ReadVersions reads the versioning of the bucket, and the rules for its old versions.
func ReadVersions(ctx context.Context, c Config) (Versions, error) {
	b, err := Open(ctx, c)
	if err != nil {
		return Unversioned, err
	}
	versioning, err := b.core.GetBucketVersioning(ctx, b.name)
	if err != nil {
		return Unversioned, b.wrapError(ctx, "read the versioning of", "", err)
	}
	if !versioning.Enabled() && !versioning.Suspended() { // a deletion leaves a marker in both states
		return Unversioned, nil
	}
	all, err := b.core.GetBucketLifecycle(ctx, b.name)
	if err != nil { // there are no rules, or reading them takes a permission that tempod lacks
		return VersionsStay, ctx.Err()
	}
	var removesVersions, removesMarkers bool
	for _, r := range all.Rules {
		if r.Status == "Enabled" && strings.HasPrefix(b.prefix, r.Prefix+r.RuleFilter.Prefix+r.RuleFilter.And.Prefix) {
			removesVersions = removesVersions || r.NoncurrentVersionExpiration.NoncurrentDays > 0
			removesMarkers = removesMarkers || r.Expiration.DeleteMarker.IsEnabled() || r.Expiration.Days > 0
		}
	}
	if removesVersions && removesMarkers {
		return VersionsExpire, nil
	}
	return VersionsStay, nil
}
