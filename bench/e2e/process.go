//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// process is a tempod process started by this program.
type process struct {
	target string
	id     string // of the instance
	zone   string
	cmd    *exec.Cmd
	stdin  io.Closer
	addr   map[string]string // by the names in the log line of the start
	// again starts the next process of the same instance. It is nil unless the process is a part of a cluster.
	again func(context.Context) (*process, error)
}

// startProcess runs one target of tempod on free ports.
func startProcess(ctx context.Context, c config, target string, log io.Writer, args ...string) (*process, error) {
	p := &process{target: target, addr: map[string]string{}}
	p.cmd = exec.CommandContext(ctx, c.tempod, append(args, "--target", target, "--stop-on-stdin-eof",
		"--server.http-listen-port", "0", "--server.grpc-listen-port", "0", "--otlp.grpc-endpoint", "127.0.0.1:0", "--otlp.http-endpoint", "127.0.0.1:0",
		"--memberlist.bind-port", "0")...)
	p.cmd.Stderr, p.cmd.Env = log, append(os.Environ(), c.env...)
	var err error
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	stdout, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s (make build makes it): %w", c.tempod, err)
	}
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil || !strings.HasPrefix(line, "tempod ready") {
		return nil, errors.Join(fmt.Errorf("%s did not start: %q", target, line), err, p.stop())
	}
	for _, field := range strings.Fields(line) {
		if name, value, ok := strings.Cut(field, "="); ok {
			p.addr[name] = value
		}
	}
	return p, nil
}

// stop terminates the process and waits for it.
func (p *process) stop() error { return errors.Join(p.stdin.Close(), p.cmd.Wait()) }

// restart stops the process as Kubernetes does, and starts it again. It returns the CPU time of the old process.
func (p *process) restart(ctx context.Context) (time.Duration, error) {
	if err := p.cmd.Process.Signal(unix.SIGTERM); err != nil {
		return 0, err
	}
	grace := time.AfterFunc(30*time.Second, func() { _ = p.cmd.Process.Kill() })
	_ = p.cmd.Wait() // a process that was killed starts again too
	grace.Stop()
	cpu := p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()
	next, err := p.again(ctx)
	if err == nil {
		p.cmd, p.stdin, p.addr = next.cmd, next.stdin, next.addr
	}
	return cpu, err
}

// kill ends the process at once, unless it has ended.
func (p *process) kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}

// cpu returns the CPU time of the process.
func (p *process) cpu() (time.Duration, error) {
	const scheduled = 2 // CPUCLOCK_SCHED, see clock_getcpuclockid(3)
	var t unix.Timespec
	if err := unix.ClockGettime(int32(^p.cmd.Process.Pid<<3|scheduled), &t); err != nil {
		return 0, fmt.Errorf("CPU time of %s: %w", p.target, err)
	}
	return time.Duration(t.Nano()), nil
}

// peak returns the largest resident size so far.
func (p *process) peak() (int64, error) { return p.memory("VmHWM:") }

// resident returns the current resident size.
func (p *process) resident() (int64, error) { return p.memory("VmRSS:") }

func (p *process) memory(field string) (int64, error) {
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(raw)) {
		if rest, ok := strings.CutPrefix(line, field); ok {
			kb, err := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
			return kb << 10, err
		}
	}
	return 0, fmt.Errorf("/proc has no memory of %s, which may have ended", p.target)
}
