//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/ringctl/ringctl/bench/gen"
)

// afterLoad outlasts the 30 s for which VictoriaTraces hides new traces. Both products write their last spans into
// blocks in this time.
const afterLoad = 35 * time.Second

// localRun is the cost of one product with a local disk.
type localRun struct {
	cpu        time.Duration // until the spans are stored
	peak, disk int64
	results    []result // without a median if the query has failed
}

// measureVictoria gives the same spans and queries to one tempod and to one VictoriaTraces, in turn.
func measureVictoria(ctx context.Context, c config, out, progress io.Writer) error {
	c.transport = "http"
	truth, err := gen.Create(filepath.Join(c.dir, "load"), c.spans, c.seed)
	if err != nil {
		return err
	}
	ours, err := runLocally(ctx, c, truth, (*server).startDefault, progress)
	if err != nil {
		return fmt.Errorf("tempod: %w", err)
	}
	theirs, err := runLocally(ctx, c, truth, (*server).startVictoria, progress)
	if err != nil {
		return fmt.Errorf("VictoriaTraces: %w", err)
	}
	fmt.Fprint(out, "| | tempod | VictoriaTraces | ratio | results |\n|---|---|---|---|---|\n")
	row := func(name string, a, b float64, results string) {
		fmt.Fprintf(out, "| %s | %.1f | %.1f | %.2f | %s |\n", name, a, b, a/b, results)
	}
	row("CPU until the spans are stored, s", ours.cpu.Seconds(), theirs.cpu.Seconds(), "")
	row("peak memory, MB", float64(ours.peak>>20), float64(theirs.peak>>20), "")
	row("on disk, MB", float64(ours.disk)/1e6, float64(theirs.disk)/1e6, "")
	for i, a := range ours.results {
		if a.median == 0 || a.verdict() != "right" {
			err = errors.Join(err, fmt.Errorf("tempod has no right result for %s", a.name))
		} else if b := theirs.results[i]; b.median > 0 {
			row(a.name+", ms", a.median.Seconds()*1e3, b.median.Seconds()*1e3, fmt.Sprint(a.count, " / ", b.count))
		}
	}
	return err
}

func runLocally(
	ctx context.Context, c config, truth *gen.Truth, start func(*server, context.Context, config) error,
	progress io.Writer,
) (r localRun, err error) {
	s := &server{client: &http.Client{Timeout: 2 * time.Minute}}
	defer s.kill()
	if err := start(s, ctx, c); err != nil {
		return r, fmt.Errorf("%w\n%s", err, s.logEnd())
	}
	base := withinHour(time.Now())
	if _, err := send(ctx, c, s, filepath.Join(c.dir, "load"), base); err != nil {
		return r, err
	}
	if err := waitUntil(ctx, time.Now().Add(afterLoad)); err != nil {
		return r, err
	}
	r.cpu, err = s.cpu()
	if err != nil {
		return r, err
	}
	r.peak, err = sum(s, (*process).peak)
	if err != nil {
		return r, err
	}
	r.disk = bytesBelow(s.data)
	for _, q := range queries(truth, base) {
		measured, err := s.measureOne(ctx, c, q)
		if err != nil { // VictoriaTraces has only a part of TraceQL
			fmt.Fprintf(progress, "%s: %.200v\n", s.processes[0].id, err)
		}
		r.results = append(r.results, measured)
	}
	return r, ctx.Err()
}

// startDefault starts one tempod that has no rate limits, and cuts its last block within afterLoad.
func (s *server) startDefault(ctx context.Context, c config) error {
	s.data = filepath.Join(c.dir, "blocks")
	const text = withoutLimits + "ingester: {max_block_duration: 15s}\n"
	if err := os.WriteFile(filepath.Join(c.dir, "tempod.yaml"), []byte(text), 0o600); err != nil {
		return err
	}
	return s.startTargets(ctx, c, oneProcess)
}

// startVictoria starts one VictoriaTraces with its default settings, on loopback.
func (s *server) startVictoria(ctx context.Context, c config) error {
	ports, err := freePorts(1)
	if err != nil {
		return err
	}
	addr := fmt.Sprint("127.0.0.1:", ports[0])
	s.data = filepath.Join(c.dir, "victoria")
	cmd := exec.CommandContext(ctx, c.victoria, "-httpListenAddr="+addr, "-storageDataPath="+s.data)
	cmd.Stderr = &s.log
	if err := cmd.Start(); err != nil {
		return err
	}
	s.addr = map[string]string{"http": addr + "/select/tempo", "otlp-http": addr + "/insert/opentelemetry"}
	s.processes = []*process{{id: "VictoriaTraces", cmd: cmd}}
	return s.await(ctx, "VictoriaTraces", func() (bool, error) {
		status, _, _ := s.get(ctx, "/api/echo", "") // refused until it listens
		return status == http.StatusOK, nil
	})
}
