package load

import (
	"bufio"
	"bytes"
	"io"
	"math"
	"regexp"
	"strconv"
	"sync"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/internal/cluster/product"
)

// column is the sum of some series, in total and by the index of the tenant. Hundreds of instances may each have
// thousands of tenants, which maps would hold in five times the memory.
type column struct {
	found   bool
	total   float64
	tenants []float64
}

func (c column) of(tenant int) float64 {
	if tenant < 0 || tenant >= len(c.tenants) {
		return 0
	}
	return c.tenants[tenant]
}

func (c *column) add(tenant int, v float64) {
	c.found, c.total = true, c.total+v
	if tenant >= len(c.tenants) {
		c.tenants = append(c.tenants, make([]float64, tenant+1-len(c.tenants))...)
	}
	if tenant >= 0 {
		c.tenants[tenant] += v
	}
}

// addAll adds a multiple of another column, tenant by tenant.
func (c *column) addAll(other column, factor float64) {
	for t, v := range other.tenants {
		c.add(t, v*factor)
	}
}

// columnKey names a series of the product's description, and the value of the label "reason" if it has one.
type columnKey struct {
	series *product.Series
	reason string
}

// reading holds the metrics of one process at one time.
type reading struct {
	at      time.Time
	columns map[columnKey]*column
	process *model.Process
}

func (r *reading) get(s *product.Series) column { return r.column(columnKey{series: s}) }

func (r *reading) column(key columnKey) column {
	if r == nil || r.columns[key] == nil {
		return column{}
	}
	return *r.columns[key]
}

// attribute ties a reading to its process, and makes the column Used of each limit hold what that limit counts there.
func (r *reading) attribute(p *model.Process, l *product.Load) {
	r.process = p
	for _, in := range l.Rings {
		for i := range in.Limits {
			limit := &in.Limits[i]
			used := columnKey{series: &limit.Used}
			if limit.Instead.Metric != "" && limit.InsteadIf.Shown(p.Config) {
				r.columns[used] = new(r.get(&limit.Instead))
			} else if r.columns[used] != nil {
				r.columns[used].addAll(r.get(&limit.Freed), -1)
			}
		}
	}
}

var startTime = product.Series{Metric: "process_start_time_seconds"}

// follows reports whether both readings are of the same run of a process, so that their counters can be compared.
func (r *reading) follows(before *reading) bool {
	return r != nil && before != nil && r.at.After(before.at) &&
		math.Abs(r.get(&startTime).total-before.get(&startTime).total) < 2 // it is derived from the wall clock
}

// rate returns the growth of a counter per second. A series that is new or has shrunk has started from zero.
func (r *reading) rate(before *reading, key columnKey) column {
	now, then := r.column(key), before.column(key)
	if !r.follows(before) || !now.found {
		return column{}
	}
	growth := func(now, then float64) float64 {
		if now >= then {
			now -= then
		}
		return now / r.at.Sub(before.at).Seconds()
	}
	out := column{found: true, tenants: make([]float64, len(now.tenants))}
	for t, v := range now.tenants {
		out.add(t, growth(v, then.of(t)))
	}
	if len(now.tenants) == 0 {
		out.total = growth(now.total, then.total)
	}
	return out
}

// parser reads the series of one product from Prometheus' text format. Unlike Prometheus' own it allocates nothing for
// a line, of which one reading of a large cluster has millions. It is safe for concurrent use.
type parser struct {
	described *product.Load
	wanted    map[string][]*product.Series // by metric
	patterns  map[string]*regexp.Regexp

	mu      sync.Mutex
	indexes map[string]int
	tenants []string // by index
}

// maxTenants bounds the length of columns. The series of further tenants count only in totals.
const maxTenants = 100_000

func newParser(l *product.Load) *parser {
	p := &parser{described: l, wanted: map[string][]*product.Series{}, patterns: map[string]*regexp.Regexp{},
		indexes: map[string]int{}}
	all := []*product.Series{&startTime, &l.Received, &l.Discarded, &l.Rate.Passed, &l.Stored,
		&l.Requests.Passed, &l.Requests.Refused}
	for i := range l.Rate.Offered {
		all = append(all, &l.Rate.Offered[i])
	}
	for _, in := range l.Rings {
		all = append(all, &in.Taken, &in.Exports)
		for i := range in.Limits {
			all = append(all, &in.Limits[i].Used, &in.Limits[i].Freed, &in.Limits[i].Instead, &in.Limits[i].Max)
		}
	}
	for _, s := range all {
		p.wanted[s.Metric] = append(p.wanted[s.Metric], s)
		for _, pattern := range s.Labels {
			p.patterns[pattern] = regexp.MustCompile("^(?:" + pattern + ")$")
		}
	}
	return p
}

func (p *parser) index(tenant []byte) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i, ok := p.indexes[string(tenant)]; ok {
		return i
	}
	if len(tenant) == 0 || len(p.tenants) == maxTenants {
		return -1
	}
	p.indexes[string(tenant)], p.tenants = len(p.tenants), append(p.tenants, model.Printable(string(tenant)))
	return len(p.tenants) - 1
}

// parse reads a page of metrics. It skips the lines that it does not understand.
func (p *parser) parse(page io.Reader, at time.Time) (*reading, error) {
	r := &reading{at: at, columns: map[columnKey]*column{}}
	lines := bufio.NewScanner(page)
	lines.Buffer(make([]byte, 32<<10), 1<<20)
	// Lines that follow each other mostly differ only in the tenant, and then go into the same columns.
	var kind, lastKind []byte
	var into []*column
	var all labels
	for lines.Scan() {
		line := lines.Bytes()
		end := bytes.IndexAny(line, "{ ")
		if end <= 0 || p.wanted[string(line[:end])] == nil {
			continue
		}
		value, ok := all.parse(line[end:])
		if !ok {
			continue
		}
		kind = all.appendExcept(append(kind[:0], line[:end]...), p.described.TenantLabel)
		if !bytes.Equal(kind, lastKind) {
			into, lastKind = p.columns(r, string(line[:end]), all), append(lastKind[:0], kind...)
		}
		for _, c := range into {
			c.add(p.index(all.get(p.described.TenantLabel)), value)
		}
	}
	return r, lines.Err()
}

// columns returns those of a reading to which a series belongs.
func (p *parser) columns(r *reading, metric string, all labels) (out []*column) {
	for _, s := range p.wanted[metric] {
		matches, key := true, columnKey{series: s}
		for name, pattern := range s.Labels {
			matches = matches && p.patterns[pattern].Match(all.get(name))
		}
		if !matches {
			continue
		}
		if s == &p.described.Discarded {
			key.reason = model.Printable(string(all.get("reason")))
		}
		if r.columns[key] == nil {
			r.columns[key] = &column{}
		}
		out = append(out, r.columns[key])
	}
	return out
}

// labels are the names and the values of a line. Values keep their escapes, which no valid tenant or reason has.
type labels [][2][]byte

// parse reads a line from the end of the metric's name. ok is false unless it has a finite value of at least zero.
func (l *labels) parse(rest []byte) (value float64, ok bool) {
	*l = (*l)[:0]
	for len(rest) > 1 && (rest[0] == '{' || rest[0] == ',') && rest[1] != '}' {
		name, quoted, _ := bytes.Cut(rest[1:], []byte(`="`))
		end := 0
		for ; end < len(quoted) && quoted[end] != '"'; end++ {
			if quoted[end] == '\\' {
				end++
			}
		}
		if end >= len(quoted) {
			return 0, false
		}
		*l, rest = append(*l, [2][]byte{bytes.TrimSpace(name), quoted[:end]}), quoted[end+1:]
	}
	number, _, _ := bytes.Cut(bytes.TrimLeft(rest, "{,} "), []byte(" "))
	value, err := strconv.ParseFloat(string(number), 64)
	return value, err == nil && value >= 0 && value < 1e30
}

func (l labels) get(name string) []byte {
	for _, label := range l {
		if string(label[0]) == name {
			return label[1]
		}
	}
	return nil
}

func (l labels) appendExcept(to []byte, name string) []byte {
	for _, label := range l {
		if string(label[0]) != name {
			to = append(append(append(append(to, '\n'), label[0]...), '='), label[1]...)
		}
	}
	return to
}
