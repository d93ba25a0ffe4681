// Package processes describes the processes of a cluster for people: their states and figures, the progress of an
// upgrade, and what happens to them over time. The commands and the dashboard share it, so that they agree.
package processes

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/support/humanize"
)

// StateName returns a state in words, such as "catching up".
func StateName(state model.ProcessState) string { return strings.ReplaceAll(string(state), "-", " ") }

// Roles names the targets of a process. For one that has not responded, its main ring stands for all its rings.
func Roles(p *model.ProcessSummary) string {
	if p.Process == nil && p.Ring != "" && len(p.Roles) > 2 {
		return p.Ring + " +" + strconv.Itoa(len(p.Roles)-1)
	}
	return strings.Join(p.Roles, ",")
}

// Memory returns a text such as "640 MB of 2.0 GB"; "" if the memory is unknown.
func Memory(p *client.ProcessStatus) string {
	switch {
	case p.MemoryBytes == 0:
		return ""
	case p.MemoryLimitBytes == 0:
		return humanize.Bytes(p.MemoryBytes)
	}
	return humanize.Bytes(p.MemoryBytes) + " of " + humanize.Bytes(p.MemoryLimitBytes)
}

// DiskShare returns the used part of the fullest disk, from 0 to 1. It is 0 if that is unknown.
func DiskShare(p *client.ProcessStatus) float64 {
	if p.DiskSizeBytes == 0 {
		return 0
	}
	return float64(p.DiskUsedBytes) / float64(p.DiskSizeBytes)
}

// Disk returns the used part of the fullest disk in percent; "" if it is unknown.
func Disk(p *client.ProcessStatus) string {
	if p.DiskSizeBytes == 0 {
		return ""
	}
	return humanize.WholePercent(100 * DiskShare(p))
}

// nearLimit is the share of a limit from which its use is a warning.
const nearLimit = 0.9

// IsMemoryTight reports whether a process is near its memory limit.
func IsMemoryTight(p *client.ProcessStatus) bool {
	return p.MemoryLimitBytes > 0 && float64(p.MemoryBytes) >= nearLimit*float64(p.MemoryLimitBytes)
}

// IsDiskTight reports whether a disk of a process is nearly full.
func IsDiskTight(p *client.ProcessStatus) bool { return DiskShare(p) >= nearLimit }

// Upgrade returns a text such as "upgrading: 2 of 5 run 0.9.0"; "" unless several releases run.
//
// The goal is the release that has appeared last, and not the highest one, so the text also follows a rollback. A
// release has appeared with its oldest process, so the restart of one old process does not turn the goal around.
func Upgrade(all []client.ProcessStatus) string {
	running := map[string]int{}
	appeared := map[string]time.Time{}
	total := 0
	for i := range all {
		p := &all[i]
		if p.State != model.ProcessLeft {
			total++
		}
		if p.Release == "" {
			continue
		}
		if running[p.Release] == 0 || p.Started.Before(appeared[p.Release]) {
			appeared[p.Release] = p.Started
		}
		running[p.Release]++
	}
	if len(running) < 2 {
		return ""
	}
	goal := ""
	for release, at := range appeared {
		isLater := at.After(appeared[goal]) || (at.Equal(appeared[goal]) && release > goal)
		if isLater {
			goal = release
		}
	}
	return fmt.Sprintf("upgrading: %d of %d run %s", running[goal], total, goal)
}
