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
	"github.com/ringctl/ringctl/engine/naming"
)

// pod is the part of a Kubernetes pod that is needed.
type pod struct {
	Metadata struct {
		Name, UID         string
		Labels            map[string]string
		Annotations       map[string]string
		DeletionTimestamp time.Time
		OwnerReferences   []struct{ Kind, Name string }
	}
	Spec struct {
		NodeName   string
		Containers []container
		// Volumes have a name, and one further key, which is their kind.
		Volumes []map[string]any
	}
	Status struct {
		Phase, Reason, PodIP string
		ContainerStatuses    []containerStatus
		Conditions           []podCondition
	}
}

type podCondition struct{ Type, Status string }

type container struct {
	Name  string
	Ports []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts []struct{ Name, MountPath string }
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

// httpPort returns the port with the metrics and the status pages; 0 if it is unknown.
func (p *pod) httpPort() int {
	for _, name := range []string{"http-metrics", "http", "http2"} {
		for _, c := range p.Spec.Containers {
			for _, port := range c.Ports {
				if port.Name == name {
					return port.ContainerPort
				}
			}
		}
	}
	return 0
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

// mounts returns the volumes of a container, or of the only one. They are unknown (nil) if the pod has no such
// container, or if its description is incomplete: that of a running pod names its node, even if it has no volume.
func (p *pod) mounts(name string) *model.Mounts {
	i := slices.IndexFunc(p.Spec.Containers, func(c container) bool { return c.Name == name })
	if (i < 0 && len(p.Spec.Containers) != 1) || (len(p.Spec.Volumes) == 0 && p.Spec.NodeName == "") {
		return nil
	}
	out := &model.Mounts{Lasting: map[string]bool{}}
	for _, mount := range p.Spec.Containers[max(i, 0)].VolumeMounts {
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
		Status: naming.Printable(cmp.Or(p.Status.Reason, p.Status.Phase)), HTTPPort: p.httpPort()}
	labels := p.Metadata.Labels // of the charts, or of the Jsonnet libraries
	out.Component = naming.Printable(cmp.Or(labels["app.kubernetes.io/component"], labels["name"]))
	out.Release = naming.Printable(p.release())
	if !p.Metadata.DeletionTimestamp.IsZero() {
		out.Status = "Terminating"
	}
	name, _ := p.gossip()
	out.Mounts = p.mounts(name)
	for _, s := range p.Status.ContainerStatuses {
		if s.Name != name {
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

// parsePods reads a PodList.
func parsePods(body []byte) ([]pod, error) {
	var list struct{ Items []pod }
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, fmt.Errorf("list pods: %w", err)
	}
	return list.Items, nil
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
