package guard

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/support/humanize"
)

const (
	// defaultTimeout is that of a webhook in Kubernetes.
	defaultTimeout = 10 * time.Second
	// maxReview bounds a request. That of an eviction has about a kilobyte.
	maxReview = 1 << 20
)

var errTimeout = errors.New("no result within the timeout of the webhook")

// review is the part of an AdmissionReview of admission.k8s.io/v1 that is needed.
type review struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Request    *reviewRequest  `json:"request,omitempty"`
	Response   *reviewResponse `json:"response,omitempty"`
}

type reviewRequest struct {
	UID, Name, Namespace, SubResource, Operation string
	UserInfo                                     struct{ Username string }
	DryRun                                       bool
	// Object is the Eviction. kubectl drain --dry-run=server marks its dry run only there.
	Object struct{ DeleteOptions deleteOptions }
	// Options are those of a deletion.
	Options deleteOptions
}

type deleteOptions struct {
	DryRun             []string
	GracePeriodSeconds *int32
}

type reviewResponse struct {
	UID      string        `json:"uid"`
	Allowed  bool          `json:"allowed"`
	Status   *reviewStatus `json:"status,omitempty"`
	Warnings []string      `json:"warnings,omitempty"`
}

// reviewStatus has no retryAfterSeconds, because clients would then retry without printing the message.
type reviewStatus struct {
	Code    int    `json:"code"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// ServeHTTP answers an AdmissionReview.
func (g *Guard) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var in review
	if err := json.NewDecoder(http.MaxBytesReader(w, req.Body, maxReview)).Decode(&in); err != nil {
		http.Error(w, "invalid AdmissionReview: "+err.Error(), http.StatusBadRequest)
		return
	}
	if in.Request == nil {
		http.Error(w, "invalid AdmissionReview: it has no request", http.StatusBadRequest)
		return
	}
	// The API server names its timeout. A late response would be an error, on which kubectl drain gives up.
	timeout, err := humanize.ParseDuration(req.URL.Query().Get("timeout"))
	if err != nil {
		timeout = defaultTimeout
	}
	ctx, cancel := context.WithTimeoutCause(req.Context(), timeout*4/5, errTimeout)
	defer cancel()
	out := review{APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview", Response: g.respond(ctx, in.Request)}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(out) // if the API server has gone, the lease expires
}

func (g *Guard) respond(ctx context.Context, req *reviewRequest) *reviewResponse {
	out := &reviewResponse{UID: req.UID, Allowed: true}
	deletion := req.Operation == "DELETE" && (g.cfg.Deletions.on() || g.cfg.ScaleDowns.on())
	if namespace := g.cfg.Kubernetes.Name(); (req.SubResource != "eviction" && !deletion) || req.Namespace != namespace {
		out.Warnings = []string{"not checked: ringctl guard covers only evictions in namespace " + namespace}
		return out
	}
	dryRun := req.DryRun || len(req.Object.DeleteOptions.DryRun) > 0
	e := Eviction{Pod: req.Name, User: req.UserInfo.Username, DryRun: dryRun, Deletion: deletion}
	if seconds := cmp.Or(req.Object.DeleteOptions.GracePeriodSeconds, req.Options.GracePeriodSeconds); seconds != nil {
		e.Grace = new(time.Duration(*seconds) * time.Second)
	}
	d := g.Decide(ctx, e)
	switch d.Outcome {
	case Allowed:
		out.Warnings = d.Limits
		if dryRun { // silence would also be the sign of a webhook that is never called
			out.Warnings = append([]string{"ringctl guard would let " + req.Name + " go: " + d.Text}, d.Limits...)
		}
	case WouldRefuse:
		verb := "evict "
		if deletion {
			verb = "delete "
		}
		out.Warnings = []string{"ringctl guard would refuse to " + verb + req.Name + ": " + d.Text}
	case Refused:
		out.Allowed = false
		out.Status = &reviewStatus{http.StatusTooManyRequests, "TooManyRequests", d.Text}
	}
	return out
}
