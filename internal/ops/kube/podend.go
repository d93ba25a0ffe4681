package kube

import (
	"context"
	"errors"
	"fmt"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/kubeapi"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// mainStatus returns the status of the container with the product's process; the zero value if it has none.
func (p *pod) mainStatus() containerStatus {
	for _, s := range p.Status.ContainerStatuses {
		if s.Name == p.main().Name {
			return s
		}
	}
	return containerStatus{}
}

// bookmark returns the place of a running pod in a listing with a resource version. The end of its process comes later
// in the history.
func (p *pod) bookmark(version string) model.PodBookmark {
	s := p.mainStatus()
	if version == "" || s.Name == "" || s.State.Terminated != nil || s.State.Waiting != nil {
		return model.PodBookmark{}
	}
	return model.PodBookmark{Pod: p.Metadata.Name, UID: p.Metadata.UID, Version: version, Restarts: s.RestartCount}
}

// PodEnd waits until the process that ran at a bookmark has ended, and returns how. A deleted pod shows its exit code
// for about a second, which polls miss. PodEnd therefore replays the pod's history, so it also works for a caller that
// was away at that moment. If the end can no longer be known, exit is nil and unknown has the reason. After an error,
// another call may succeed.
func (c *Cluster) PodEnd(ctx context.Context, b model.PodBookmark) (exit *model.PodExit, unknown string, err error) {
	api, err := c.connect()
	if err != nil {
		return nil, "", err
	}
	err = kubeapi.Replay(ctx, api, c.path(""), b.Pod, b.Version, func(p *pod, deleted bool) bool {
		s := p.mainStatus()
		switch ended := s.State.Terminated; {
		case p.Metadata.UID != b.UID:
			unknown = "its pod was replaced before ringctl could read the exit code"
		case s.RestartCount != b.Restarts:
			unknown = "its container restarted after it was told to upload"
		case ended != nil:
			exit = &model.PodExit{Reason: naming.Printable(ended.Reason), Code: ended.ExitCode, At: ended.FinishedAt.UTC()}
		case deleted:
			unknown = "its pod was deleted before the kubelet reported an exit code"
		}
		return exit == nil && unknown == ""
	})
	switch {
	case errors.Is(err, kubeapi.ErrNoHistory):
		return nil, "its exit code was missed, and " + err.Error(), nil
	case err != nil:
		return nil, "", fmt.Errorf("read how pod %s has ended: %w", naming.Printable(b.Pod), err)
	}
	return exit, unknown, nil
}
