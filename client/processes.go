package client

import (
	"context"
	"math"
	"time"

	"github.com/ringctl/ringctl/client/internal/transport"
	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// ProcessStatus is a process with the figures from its metrics. A figure is zero if the metrics lack it.
type ProcessStatus struct {
	model.ProcessSummary
	// HasMetrics is false if its metrics could not be read.
	HasMetrics bool      `json:"hasMetrics"`
	Release    string    `json:"release,omitempty"`
	Started    time.Time `json:"started,omitzero"`
	// CPUSeconds is the CPU time since its start, and Cores the number of cores that it may use.
	CPUSeconds float64 `json:"cpuSeconds,omitempty"`
	Cores      int     `json:"cores,omitempty"`
	// MemoryBytes is its resident memory, and MemoryLimitBytes the limit at which Go's GC aims.
	MemoryBytes      int64 `json:"memoryBytes,omitempty"`
	MemoryLimitBytes int64 `json:"memoryLimitBytes,omitempty"`
	// DiskUsedBytes and DiskSizeBytes describe the fullest file system that it writes to. Only tempod reports them.
	DiskUsedBytes int64 `json:"diskUsedBytes,omitempty"`
	DiskSizeBytes int64 `json:"diskSizeBytes,omitempty"`
	// Requests are its counters at the time ReadAt. Two readings give their rates.
	Requests Requests  `json:"-"`
	ReadAt   time.Time `json:"-"`
}

// figuresTimeout keeps a process that hangs from holding up the figures of the others.
const figuresTimeout = 3 * time.Second

// figureMetrics are the starts of the names of the metrics with the figures of a process.
var figureMetrics = []string{"process_", "go_sched_gomaxprocs_threads", "go_gc_gomemlimit_bytes", "tempod_disk_"}

// Processes lists the processes of a snapshot, and reads the metrics of each once.
func (c *Client) Processes(ctx context.Context, s *model.Snapshot) []ProcessStatus {
	return transport.Map(s.Processes(), func(p model.ProcessSummary) ProcessStatus {
		status := ProcessStatus{ProcessSummary: p}
		if p.Process == nil || p.Process.URL == "" {
			return status
		}
		ctx, cancel := context.WithTimeout(ctx, figuresTimeout)
		defer cancel()
		wanted := append(requestMetrics(product.Named(p.Process.Product)), figureMetrics...)
		if read, err := c.net.SomeMetrics(ctx, p.Process.URL, wanted); err == nil { // HasMetrics shows a failure
			status.setFigures(read)
			status.Requests = requestsOf(read, p.Process)
			status.ReadAt = c.cfg.Now()
		}
		return status
	})
}

func (p *ProcessStatus) setFigures(m transport.Metrics) {
	p.HasMetrics = true
	p.Release = m.Release()
	if seconds := m.Sum("process_start_time_seconds"); seconds > 0 {
		p.Started = time.UnixMilli(int64(seconds * 1000)).UTC()
	}
	p.CPUSeconds = m.Sum("process_cpu_seconds_total")
	p.Cores = int(m.Sum("go_sched_gomaxprocs_threads"))
	p.MemoryBytes = int64(m.Sum("process_resident_memory_bytes"))
	if limit := m.Sum("go_gc_gomemlimit_bytes"); limit < math.MaxInt64 { // Go reports no limit as the largest integer
		p.MemoryLimitBytes = int64(limit)
	}

	free := map[string]float64{}
	for _, disk := range m.Series("tempod_disk_free_bytes") {
		free[disk.Labels["holds"]] = disk.Value
	}
	fullest := -1.0
	for _, disk := range m.Series("tempod_disk_size_bytes") {
		used := disk.Value - free[disk.Labels["holds"]]
		if disk.Value > 0 && used/disk.Value > fullest {
			fullest = used / disk.Value
			p.DiskUsedBytes = int64(used)
			p.DiskSizeBytes = int64(disk.Value)
		}
	}
}
