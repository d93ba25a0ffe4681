package model

import (
	"fmt"
	"net"
	"strconv"
	"time"
)

// Pod is the Kubernetes pod of an instance.
type Pod struct {
	Name string `json:"name"`
	IP   string `json:"ip,omitempty"`
	// Node is the machine it runs on.
	Node string `json:"node,omitempty"`
	// Status is its phase, or why it does not run ("CrashLoopBackOff").
	Status   string `json:"status"`
	Restarts int    `json:"restarts"`
	// LastExit describes the last end of its process; nil if it never ended.
	LastExit *PodExit `json:"lastExit,omitempty"`
	// HTTPPort is the port with the metrics; 0 if it is unknown.
	HTTPPort int `json:"httpPort,omitempty"`
	// Component is the target that its labels name, and Release its installation; each "" if they name none.
	Component string `json:"component,omitempty"`
	Release   string `json:"release,omitempty"`
	// Mounts are those of its process; nil if they are unknown.
	Mounts *Mounts `json:"-"`
	// Lifecycle describes how Kubernetes ends its process; nil if that is unknown.
	Lifecycle *PodLifecycle `json:"-"`
	// Bookmark is the present place in its history; the zero value if its process does not run, or if that is unknown.
	Bookmark PodBookmark `json:"-"`
}

// PodLifecycle has the settings of a pod that decide whether an upload at its shutdown can finish.
type PodLifecycle struct {
	Created time.Time
	// PreStop is the path or the command line of the hook that runs before the signal.
	PreStop string
	// Grace is the time from its deletion to the kill, of which a hook sleeps for Sleep.
	Grace, Sleep time.Duration
	// Liveness is the least time after which a liveness probe restarts a process that is not ready; zero if none does.
	Liveness time.Duration
}

// PodExit describes how a process in a pod ended.
type PodExit struct {
	Reason string    `json:"reason"`
	Code   int       `json:"code"`
	At     time.Time `json:"at"`
}

// LastExitText describes the last end of the process ("OOMKilled 3m ago"); "" if it never ended.
func (p *Pod) LastExitText(now time.Time) string {
	if p.LastExit == nil {
		return ""
	}
	reason := p.LastExit.Reason
	if reason == "Error" || reason == "" {
		reason = fmt.Sprintf("exit code %d", p.LastExit.Code)
	}
	return reason + " " + FormatAge(now.Sub(p.LastExit.At)) + " ago"
}

// Pod returns the pod with a name; nil if no platform shows one.
func (s *Snapshot) Pod(name string) *Pod {
	for i := 0; s.contents != nil && i < len(s.contents.options.Pods); i++ {
		if p := &s.contents.options.Pods[i]; p.Name == name {
			return p
		}
	}
	return nil
}

// podIndex finds the pod of an instance: by its name, or else by its address.
type podIndex struct{ byName, byIP map[string]*Pod }

func newPodIndex(pods []Pod) podIndex {
	x := podIndex{map[string]*Pod{}, map[string]*Pod{}}
	for i := range pods {
		p := &pods[i]
		x.byName[p.Name] = p
		if _, shared := x.byIP[p.IP]; shared { // pods in the network of their machine
			x.byIP[p.IP] = nil
			continue
		}
		x.byIP[p.IP] = p
	}
	return x
}

func (x podIndex) find(id, addr string) *Pod {
	if p := x.byName[id]; p != nil {
		return p
	}
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return nil
	}
	return x.byIP[host]
}

// HTTPPort returns the port with the metrics and the ring API: that of its pod, or else the usual one.
func (i *Instance) HTTPPort(usual string) string {
	if i.Pod != nil && i.Pod.HTTPPort > 0 {
		return strconv.Itoa(i.Pod.HTTPPort)
	}
	return usual
}

// recentExit bounds the age of process exits that explain an unhealthy instance.
const recentExit = time.Hour

// explainByPod adds the state of the pod to the evidence against an instance.
func (i *Instance) explainByPod(now time.Time) {
	switch {
	case i.Pod == nil || i.Health == Healthy:
	case i.Pod.LastExit != nil && now.Sub(i.Pod.LastExit.At) < recentExit:
		i.Evidence += "; pod: " + i.Pod.LastExitText(now)
	case i.Pod.Status != "Running":
		i.Evidence += "; pod: " + i.Pod.Status
	}
}
