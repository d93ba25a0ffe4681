package s3_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/ringctl/ringctl/engine/internal/bucket"
	"github.com/ringctl/ringctl/engine/internal/bucket/s3"
)

func TestLifecycleRulesAreThoseThatTakeObjects(t *testing.T) {
	rule := func(id, status, rest string) string {
		return "<Rule><ID>" + id + "</ID><Status>" + status + "</Status>" + rest + "</Rule>"
	}
	move := func(days, class string) string {
		return "<Transition><Days>" + days + "</Days><StorageClass>" + class + "</StorageClass></Transition>"
	}
	const week, tag = "<Expiration><Days>7</Days></Expiration>", "<Tag><Key>team</Key><Value>a</Value></Tag>"
	rules := rule("all", "Enabled", week) + rule("off", "Disabled", week) +
		rule("ours", "Enabled", "<Filter><And><Prefix>p/</Prefix>"+tag+"</And></Filter>"+week) +
		rule("theirs", "Enabled", "<Filter><Tag><Key>team</Key><Value>b</Value></Tag></Filter>"+week) +
		rule("markers", "Enabled", "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>") +
		rule("cold", "Enabled", move("10", "STANDARD_IA")+move("30", "GLACIER")+move("180", "DEEP_ARCHIVE"))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := "<ListBucketResult></ListBucketResult>"
		if r.URL.Query().Has("lifecycle") {
			body = "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>"
		}
		_, _ = io.WriteString(w, body)
	}))
	defer server.Close()
	got, err := s3.LifecycleRules(t.Context(), s3.Config{Bucket: "traces", Endpoint: server.Listener.Addr().String(),
		Region: "r", AccessKey: "a", SecretKey: "s", Insecure: true, Tags: &map[string]string{"team": "a"}})
	want := []bucket.LifecycleRule{{Name: "all", Days: 7}, {Name: "ours", Days: 7, Prefix: "p/"}, {Name: "cold", Days: 30}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestAVersionedBucketNeedsRulesForItsMarkers(t *testing.T) {
	const (
		versions = "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>"
		markers  = "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
	)
	for _, c := range []struct {
		versioning, rule string
		want             s3.Versions
	}{
		{"", "", s3.Unversioned}, {"Enabled", "", s3.VersionsStay}, {"Suspended", versions, s3.VersionsStay},
		{"Enabled", markers, s3.VersionsStay}, {"Enabled", versions + markers, s3.VersionsExpire},
		{"Enabled", "<Prefix>other/</Prefix>" + versions + markers, s3.VersionsStay},
		{"Enabled", "denied", s3.VersionsStay},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body := "<ListBucketResult></ListBucketResult>"
			if r.URL.Query().Has("lifecycle") && c.rule == "denied" {
				deny(w, r)
				return
			}
			if r.URL.Query().Has("lifecycle") {
				body = "<LifecycleConfiguration><Rule><Status>Enabled</Status>" + c.rule + "</Rule></LifecycleConfiguration>"
			} else if r.URL.Query().Has("versioning") {
				body = "<VersioningConfiguration><Status>" + c.versioning + "</Status></VersioningConfiguration>"
			}
			_, _ = io.WriteString(w, body)
		}))
		got, err := s3.ReadVersions(t.Context(), s3.Config{Bucket: "traces", Region: "r", Prefix: "prod",
			Endpoint: server.Listener.Addr().String(), AccessKey: "a", SecretKey: "s", Insecure: true})
		server.Close()
		if got != c.want || err != nil {
			t.Errorf("%+v: got %d and %v", c, got, err)
		}
	}
}
