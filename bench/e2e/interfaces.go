//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/ringctl/ringctl/bench/gen"
)

// interfacesConfig selects the rows and the columns of the table of interfaces.
type interfacesConfig struct {
	rows       string // a regular expression
	roundTrips []time.Duration
}

// The proportions of the inputs.
const (
	smallDivisor  = 100 // of the spans of the large input
	traceDivisor  = 40  // of the spans of an input, for its largest trace and for an export to a receiver
	resultDivisor = 10  // of the traces of an input, for the results of a search
	blocksOfInput = 20
	mostOfTrace   = 10_000 // spans, so that an export stays below the limit of the receivers
)

// distantSettings make tempod name the link as its address, so that ringctl also takes it to what it discovers.
const distantSettings = `
instance: {addr: ` + farHost + `}
server: {http_listen_address: 127.0.0.1, grpc_listen_address: 127.0.0.1, admin_listen_address: ""}
memberlist: {bind_addr: [127.0.0.1], advertise_addr: ` + farHost + `, disable_advertise_address_check: true}
distributor:
  receivers:
    zipkin: {endpoint: "127.0.0.1:0"}
    jaeger: {protocols: {grpc: {endpoint: "127.0.0.1:0"}, thrift_http: {endpoint: "127.0.0.1:0"}}}
`

// backupSettings name the server of the backups. The blocks of tempod are on its disk.
const backupSettings = `storage: {trace: {backend: local,
  s3: {endpoint: %q, region: us-east-1, access_key: k, secret_key: s, insecure: true, forcepathstyle: true}}}
`

// operation is a row of the table. Only run is timed; before and after can be nil.
type operation struct {
	name               string
	before, run, after func(context.Context) error
}

// site is a tempod with one input, and a bucket for its backups. Both are behind a link.
type site struct {
	config
	link
	near, far  *server
	truth      *gen.Truth
	start, end time.Time // of the spans
	sample     *sampleTrace
	trace      string // the ID of the largest trace
	results    int    // of a search
}

// measureInterfaces times each operation with a small and a large input at each round trip, and prints the table.
func measureInterfaces(ctx context.Context, c config, out, progress io.Writer) error {
	selected, err := regexp.Compile(c.interfaces.rows)
	if err != nil {
		return fmt.Errorf("-interfaces: %w", err)
	}
	var names []string
	head := "| ms |"
	cells := map[string]string{}
	costs := map[string]operationCost{}
	for _, spans := range []int64{c.spans / smallDivisor, c.spans} {
		for _, roundTrip := range c.interfaces.roundTrips {
			head += fmt.Sprintf(" %d spans, %d ms |", spans, roundTrip.Milliseconds())
		}
		err := withSite(ctx, c, spans, func(s *site) error {
			// The receivers come last, because they add spans.
			for _, o := range slices.Concat(s.backups(), s.requests(), s.commands(), s.receivers()) {
				if !selected.MatchString(o.name) {
					continue
				}
				if cells[o.name] == "" {
					names = append(names, o.name)
				}
				for _, roundTrip := range c.interfaces.roundTrips {
					took, cost, err := s.time(ctx, o, roundTrip)
					if err != nil {
						return fmt.Errorf("%s with %d spans: %w", o.name, spans, err)
					}
					fmt.Fprintf(progress, "%s, %d spans, %s: %s\n", o.name, spans, roundTrip, ms(took))
					cells[o.name] += fmt.Sprintf(" %d |", took.Milliseconds())
					costs[o.name] = cost
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "%s CPU ms, last column | kB, last column |\n%s|\n", head,
		strings.Repeat("|---", strings.Count(head, "|")+1))
	for _, name := range names {
		fmt.Fprintf(out, "| %s |%s %d | %d |\n", name, cells[name], costs[name].cpu.Milliseconds(),
			(costs[name].bytes+999)/1000)
	}
	return nil
}

// operationCost describes the last run of an operation.
type operationCost struct {
	cpu   time.Duration // of tempod and of the programs that have ended
	bytes int64         // over the link
}

func (s *site) cpu() (time.Duration, error) {
	var ended syscall.Rusage
	server, err := s.near.cpu()
	err = errors.Join(err, syscall.Getrusage(syscall.RUSAGE_CHILDREN, &ended))
	return server + time.Duration(ended.Utime.Nano()+ended.Stime.Nano()), err
}

// time returns the median duration of an operation, and its cost. Each run opens its own connections.
func (s *site) time(
	ctx context.Context, o operation, roundTrip time.Duration,
) (_ time.Duration, cost operationCost, _ error) {
	times := make([]time.Duration, s.runs)
	for i := range times {
		s.roundTrip.Store(0)
		if o.before != nil {
			if err := o.before(ctx); err != nil {
				return 0, cost, err
			}
		}
		s.far.client.CloseIdleConnections()
		s.roundTrip.Store(int64(roundTrip))
		s.bytes.Store(0)
		cpuBefore, ofBefore := s.cpu()
		began := time.Now()
		err := o.run(ctx)
		times[i] = time.Since(began)
		cpuAfter, ofAfter := s.cpu()
		cost = operationCost{cpu: cpuAfter - cpuBefore, bytes: s.bytes.Load()}
		err = errors.Join(err, ofBefore, ofAfter)
		if err == nil && o.after != nil {
			err = o.after(ctx)
		}
		if err != nil {
			return 0, cost, err
		}
	}
	slices.Sort(times)
	return times[len(times)/2], cost, nil
}

// withSite runs f on a new tempod that has stored a number of spans, and merges no blocks.
func withSite(ctx context.Context, c config, spans int64, f func(*site) error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.dir, err = os.MkdirTemp(c.dir, "site")
	if err != nil {
		return err
	}
	s := &site{config: c, near: &server{data: filepath.Join(c.dir, "blocks"), client: &http.Client{Timeout: timeout}}}
	s.far = &server{addr: map[string]string{}, client: &http.Client{Timeout: timeout, Transport: &http.Transport{}}}
	store, err := newSlowStore("", nil)
	if err != nil {
		return err
	}
	defer store.Close()
	bucket, err := s.offer(ctx, store.Listener.Addr().String())
	if err != nil {
		return err
	}
	text := fmt.Appendf(nil, settings+readOnly+distantSettings, time.Hour, max(1024, spans/blocksOfInput))
	err = errors.Join(os.WriteFile(s.file("tempod.yaml"), text, 0o600),
		os.WriteFile(s.file("bucket.yaml"), fmt.Appendf(nil, backupSettings, bucket), 0o600))
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, s.near.stop()); err != nil {
			err = fmt.Errorf("%w\ntempod said:\n%s", err, s.near.logEnd())
		}
	}()
	if err := s.near.startTargets(ctx, c, oneProcess); err != nil {
		return err
	}
	for _, name := range []string{"http", "grpc", "gossip", "otlp-grpc", "otlp-http", "zipkin", "jaeger-grpc",
		"jaeger-http"} {
		addr, err := s.offer(ctx, strings.Replace(s.near.addr[name], farHost, "127.0.0.1", 1))
		if err != nil {
			return fmt.Errorf("offer the port %s: %w", name, err)
		}
		s.far.addr[name] = addr
	}
	if err := s.fill(ctx, spans); err != nil {
		return err
	}
	return f(s)
}

func (s *site) file(name string) string { return filepath.Join(s.dir, name) }

// fill stores the input and its largest trace, and waits until they are in blocks.
func (s *site) fill(ctx context.Context, spans int64) (err error) {
	s.start = withinHour(time.Now())
	s.end = s.start.Add(gen.Window + time.Minute)
	s.truth, err = gen.Create(s.file("load"), spans, s.seed)
	if err != nil {
		return err
	}
	s.results = max(1, int(s.truth.Traces/resultDivisor))
	if _, err := send(ctx, s.config, s.near, s.file("load"), s.start); err != nil {
		return err
	}
	s.sample, err = newSampleTrace(s.file("load"), s.start, min(max(2, int(spans/traceDivisor)), mostOfTrace), s.seed)
	if err != nil {
		return err
	}
	s.trace = s.sample.renew()
	body, err := otlpProtobuf(s.sample.Traces)
	if err != nil {
		return err
	}
	if _, err := s.near.postExport(ctx, body); err != nil {
		return err
	}
	_, err = s.backUp(ctx, s.file("flushed")) // this makes tempod upload its recent spans
	return err
}

// atLeast returns err, or an error if there are too few results.
func atLeast(want, got int, err error) error {
	if err == nil && got < want {
		return fmt.Errorf("got %d results, want at least %d", got, want)
	}
	return err
}
