package kube

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/naming"
)

// pod is the part of a Kubernetes pod that is needed.
type pod struct {
	Metadata struct {
		Name, UID         string
		Labels            map[string]string
		Annotations       map[string]string
		CreationTimestamp time.Time
		DeletionTimestamp time.Time
		OwnerReferences   []struct{ Kind, Name string }
	}
	Spec struct {
		NodeName       string
		Containers     []container
		InitContainers []container
		// Volumes have a name, and one further key, which is their kind.
		Volumes []map[string]any

		TerminationGracePeriodSeconds *int
	}
	Status struct {
		Phase, Reason, PodIP string
		ContainerStatuses    []containerStatus
		Conditions           []podCondition
	}
}

type podCondition struct {
	Type, Status       string
	LastTransitionTime time.Time
}

func (p *pod) condition(kind string) (c podCondition) {
	if i := slices.IndexFunc(p.Status.Conditions, func(c podCondition) bool { return c.Type == kind }); i >= 0 {
		c = p.Status.Conditions[i]
	}
	return c
}

// handler is a hook or a probe.
type handler struct {
	HTTPGet struct{ Path string }
	Exec    struct{ Command []string }
	Sleep   struct{ Seconds int }

	PeriodSeconds, FailureThreshold int
}

func (h handler) text() string { return h.HTTPGet.Path + strings.Join(h.Exec.Command, " ") }

type container struct {
	Name, Image string
	Ports       []struct {
		Name          string
		ContainerPort int
	}
	Env           []struct{ Name, Value string }
	VolumeMounts  []struct{ Name, MountPath string }
	Lifecycle     struct{ PreStop handler }
	LivenessProbe handler
}

type containerStatus struct {
	Name             string
	Ready            bool
	RestartCount     int
	State, LastState struct {
		Waiting    *struct{ Reason string }
		Terminated *struct {
			Reason     string
			ExitCode   int
			FinishedAt time.Time
		}
	}
}

// The charts of Tempo and Loki call the gossip port http-memberlist, those of Mimir and Pyroscope memberlist, the Jsonnet
// libraries gossip-ring, and the chart of tempod gossip.
var gossipPorts = []string{"http-memberlist", "memberlist", "gossip-ring", "gossip"}

// defaultPort is the gossip port of pods that do not name it.
const defaultPort = 7946

// isMember reports whether the labels of the charts or of the Jsonnet libraries declare a pod as a gossip node.
func (p *pod) isMember() bool {
	return p.Metadata.Labels["app.kubernetes.io/part-of"] == "memberlist" || p.Metadata.Labels["gossip_ring_member"] == "true"
}

// gossip returns the container with the gossip port, and the port. The port is 0 if the pod has none.
func (p *pod) gossip() (name string, port int) {
	for _, matches := range []func(name string, port int) bool{
		func(name string, _ int) bool { return slices.Contains(gossipPorts, name) },
		func(_ string, port int) bool { return port == defaultPort },
	} {
		for _, c := range p.Spec.Containers {
			for _, port := range c.Ports {
				if matches(port.Name, port.ContainerPort) {
					return c.Name, port.ContainerPort
				}
			}
		}
	}
	if p.isMember() && len(p.Spec.Containers) > 0 {
		return p.Spec.Containers[0].Name, defaultPort
	}
	return "", 0
}

// gossipAddr returns the gossip address; "" if the pod has none.
func (p *pod) gossipAddr() string {
	if _, port := p.gossip(); port > 0 && p.Status.PodIP != "" {
		return net.JoinHostPort(p.Status.PodIP, strconv.Itoa(port))
	}
	return ""
}

// http returns the container with the metrics and the status pages, and their port; 0 if it is unknown.
func (p *pod) http() (name string, port int) {
	for _, name := range []string{"http-metrics", "http", "http2"} {
		for _, c := range p.Spec.Containers {
			for _, port := range c.Ports {
				if port.Name == name {
					return c.Name, port.ContainerPort
				}
			}
		}
	}
	return "", 0
}

// main returns the container of the product's process. It has no name if it is unknown.
func (p *pod) main() container {
	gossips, _ := p.gossip()
	serves, _ := p.http()
	for _, c := range p.Spec.Containers {
		if c.Name == cmp.Or(gossips, serves) || len(p.Spec.Containers) == 1 {
			return c
		}
	}
	return container{}
}

// calledBy returns the path or the command line that a hook or a probe calls in the end. Istio points both to its
// sidecar, at /app-health/… and /app-lifecycle/…, and keeps the originals in a variable of the sidecar. A native
// sidecar is an init container.
func (p *pod) calledBy(h handler) string {
	for _, c := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
		for _, variable := range c.Env {
			var originals map[string]handler
			if variable.Name != "ISTIO_KUBE_APP_PROBERS" || json.Unmarshal([]byte(variable.Value), &originals) != nil {
				continue
			}
			if original, rewritten := originals[h.HTTPGet.Path]; rewritten {
				return original.text()
			}
		}
	}
	return h.text()
}

// lifecycle applies the defaults of Kubernetes.
func (p *pod) lifecycle() *model.PodLifecycle {
	c, seconds := p.main(), func(n int) time.Duration { return time.Duration(n) * time.Second }
	out := &model.PodLifecycle{Created: p.Metadata.CreationTimestamp, PreStop: p.calledBy(c.Lifecycle.PreStop),
		Grace: seconds(*cmp.Or(p.Spec.TerminationGracePeriodSeconds, new(30))),
		Sleep: seconds(c.Lifecycle.PreStop.Sleep.Seconds)}
	if probe := c.LivenessProbe; strings.Contains(p.calledBy(probe), "/ready") { // the first probe may fail at once
		out.Liveness = seconds(max(cmp.Or(probe.PeriodSeconds, 10)*(cmp.Or(probe.FailureThreshold, 3)-1), 1))
	}
	return out
}

// release names the installation that a pod belongs to.
func (p *pod) release() string {
	l := p.Metadata.Labels
	return cmp.Or(l["app.kubernetes.io/instance"], l["release"])
}

// passingVolumes are the kinds of volumes whose content an evicted pod does not find again. A hostPath stays behind on
// its node.
var passingVolumes = []string{"emptyDir", "ephemeral", "hostPath", "csi", "configMap", "secret", "projected",
	"downwardAPI", "image"}

// mounts returns the volumes of the main container. They are unknown (nil) if the pod has no such
// container, or if its description is incomplete: that of a running pod names its node, even if it has no volume.
func (p *pod) mounts() *model.Mounts {
	if p.main().Name == "" || (len(p.Spec.Volumes) == 0 && p.Spec.NodeName == "") {
		return nil
	}
	out := &model.Mounts{Lasting: map[string]bool{}}
	for _, mount := range p.main().VolumeMounts {
		out.Lasting[mount.MountPath] = slices.ContainsFunc(p.Spec.Volumes, func(volume map[string]any) bool {
			return volume["name"] == mount.Name &&
				!slices.ContainsFunc(passingVolumes, func(kind string) bool { return volume[kind] != nil })
		})
	}
	return out
}

// summary returns what ringctl shows about a pod.
func (p *pod) summary() model.Pod {
	out := model.Pod{Name: naming.Printable(p.Metadata.Name), IP: p.Status.PodIP, Node: naming.Printable(p.Spec.NodeName),
		Status: naming.Printable(cmp.Or(p.Status.Reason, p.Status.Phase))}
	_, out.HTTPPort = p.http()
	labels := p.Metadata.Labels // of the charts, or of the Jsonnet libraries
	out.Component = naming.Printable(cmp.Or(labels["app.kubernetes.io/component"], labels["name"]))
	out.Release = naming.Printable(p.release())
	if !p.Metadata.DeletionTimestamp.IsZero() {
		out.Status = "Terminating"
	}
	out.Mounts, out.Lifecycle = p.mounts(), p.lifecycle()
	for _, s := range p.Status.ContainerStatuses {
		if s.Name != p.main().Name {
			continue
		}
		out.Restarts = s.RestartCount
		if s.State.Waiting != nil {
			out.Status = naming.Printable(s.State.Waiting.Reason)
		}
		exit := s.State.Terminated
		if exit == nil {
			exit = s.LastState.Terminated
		}
		if exit != nil {
			out.LastExit = &model.PodExit{Reason: naming.Printable(exit.Reason), Code: exit.ExitCode, At: exit.FinishedAt.UTC()}
		}
	}
	return out
}

// members returns the gossip nodes among the pods, the ready ones first. It returns an error if they belong to several
// installations, because their rings have nothing in common.
func members(all []pod, t Target) ([]string, error) {
	releases := map[string]int{}
	var ready, others []string
	for i := range all {
		p := &all[i]
		addr := p.gossipAddr()
		if addr == "" || p.Status.Phase != "Running" {
			continue
		}
		releases[p.release()]++
		if slices.ContainsFunc(p.Status.ContainerStatuses, func(s containerStatus) bool { return !s.Ready }) {
			others = append(others, addr)
		} else {
			ready = append(ready, addr)
		}
	}
	switch {
	case len(releases) == 0:
		return nil, fmt.Errorf("no running pod in namespace %s has a gossip port", t)
	case len(releases) > 1 && t.Selector == "":
		names := slices.Sorted(maps.Keys(releases))
		return nil, fmt.Errorf("namespace %s contains several clusters (%s): select one with --kube-selector app.kubernetes.io/instance=%s",
			t, naming.Printable(strings.Join(names, ", ")), naming.Printable(names[len(names)-1]))
	}
	return append(ready, others...), nil
}
