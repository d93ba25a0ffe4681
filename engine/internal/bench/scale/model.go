package main

import (
	"fmt"
	"math"
	"strings"
)

// Measured constants. Those of a span are in bench/RESULTS.md, those of a block come from -check.
const (
	bytesPerSpan   = 37.9
	wireBytes      = 489 // of a span in an export
	spansPerTrace  = 15
	receiveYards   = 0.51
	storeYards     = 0.62
	generatorYards = 0.38
	mergeYards     = 0.25

	sustainedMicros = 41   // of CPU time for each span in three nodes that run all components and are kept busy
	nodeYards       = 1.02 // that one such node takes
	// microsPerYard turns the yardsticks of separate components into CPU time on the machine of those nodes.
	microsPerYard = sustainedMicros / (replicas * nodeYards)

	copyBytes  = 75  // on the wire for a compressed copy of a span
	copyMicros = 4.3 // of CPU time to compress and decompress it
	// distributorYards includes all that time, of which ingesters have the smaller part.
	distributorYards = receiveYards + replicas*copyMicros/microsPerYard

	queryMillis  = 28 // first run of a percentile of durations
	queryCores   = 2  // all of the machine, taken as busy for that time
	querySpans   = 2e6
	querySeconds = 900 // assumed time range of a query

	indexBytesPerBlock  = 82  // of the tenant's index, compressed
	indexBytesPerOld    = 13  // for a block that was replaced in the last day
	memoryPerBlock      = 855 // of the block list, in each process that reads blocks
	memoryPerOld        = 52  // a block ID: 36 bytes and their address
	tailBytesPerSpan    = 0.2
	fingerprint         = 3   // bytes of a trace in a trace index
	shardBytesPerBlock  = 386 // that a lookup reads of a trace index
	blocksPerTraceIndex = 256 // between half full and full
)

// Defaults of tempod.
const (
	replicas         = 3
	ingesterBlock    = 1 << 17
	mergedBlock      = 20_000_000
	headSeconds      = 300  // ingester.max_block_duration
	keptSeconds      = 900  // ingester.complete_block_timeout
	outageSeconds    = 3600 // assumed outage of the bucket
	mergeInputs      = 16
	objectsPerBlock  = 3
	objectsPerList   = 1000
	coresPerNode     = 8
	load             = 0.5 // of a node, so that it can take over the work of others
	secondsPerDay    = 86400
	bytesPerTerabyte = 1e12
)

// size describes an installation.
type size struct{ spansPerSecond, storedBytes float64 }

var sizes = []size{{1e4, 1e12}, {5e4, 5e12}, {1e5, 1e13}, {1e6, 1e14}}

func (s size) blocks() float64 { return s.storedBytes / bytesPerSpan / mergedBlock }

// cores returns the processor cores that are busy with work of some yardsticks for each span.
func (s size) cores(yards float64) float64 { return s.spansPerSecond * yards * microsPerYard / 1e6 }

// queryTime returns the seconds of processor time of a query that reads every span of its time range.
func (s size) queryTime() float64 {
	return s.spansPerSecond * querySeconds / querySpans * queryCores * queryMillis / 1000
}

func nodes(cores float64, least int) string {
	return fmt.Sprint(max(least, int(math.Ceil(cores/coresPerNode/load))))
}

// ingesters returns their number, which is the same in each of three zones.
func (s size) ingesters() float64 { return replicas * math.Ceil(s.cores(storeYards)/coresPerNode/load) }

// ingesterDisk returns the bytes of an ingester's WAL without compression, and of its blocks while the bucket is down.
func (s size) ingesterDisk() float64 {
	spansPerSecond := replicas * s.spansPerSecond / s.ingesters()
	return spansPerSecond * (headSeconds*wireBytes + (keptSeconds+outageSeconds)*bytesPerSpan)
}

// betweenZones returns the bytes a second that distributors send to the ingesters of the other two zones.
func (s size) betweenZones() float64 { return (replicas - 1) * s.spansPerSecond * copyBytes }

// workers returns the number of backend workers. It starts from the rounded cores that readers find in the table.
func (s size) workers() float64 { return math.Ceil(rounded(replicas*s.cores(mergeYards)) / load) }

// objectsWritten returns the objects a second if each span is uploaded some times before it is merged.
func (s size) objectsWritten(uploads float64) float64 {
	return uploads * s.spansPerSecond / ingesterBlock * objectsPerBlock * (1 + 1./mergeInputs)
}

// old returns the number of blocks that were replaced in the last day. The block list still names them.
func (s size) old() float64 { return replicas * s.spansPerSecond * secondsPerDay / ingesterBlock }

// merges returns how often a span is rewritten until its block has the final size.
func merges() float64 { return math.Ceil(math.Log(mergedBlock/ingesterBlock) / math.Log(mergeInputs)) }

type row struct {
	name  string
	value func(s size) string
}

// tables returns the tables of docs/explanations/scaling.md.
func tables() string {
	var b strings.Builder
	writeWith := func(column func(size) string, title string, rows []row) {
		fmt.Fprintf(&b, "| %s |", title)
		for _, s := range sizes {
			fmt.Fprintf(&b, " %s |", column(s))
		}
		b.WriteString("\n|---|" + strings.Repeat("---|", len(sizes)) + "\n")
		for _, r := range rows {
			fmt.Fprintf(&b, "| %s |", r.name)
			for _, s := range sizes {
				fmt.Fprintf(&b, " %s |", r.value(s))
			}
			b.WriteString("\n")
		}
		b.WriteString("\n")
	}
	rate := func(s size) string { return number(s.spansPerSecond) + " spans/s" }
	rateAndBucket := func(s size) string { return rate(s) + ", " + number(s.storedBytes/bytesPerTerabyte) + " TB" }
	write := func(title string, rows []row) { writeWith(rateAndBucket, title, rows) }
	write("busy cores in all", []row{
		{"distributors", func(s size) string { return number(s.cores(distributorYards)) }},
		{"ingesters", func(s size) string { return number(replicas * s.cores(storeYards)) }},
		{"backend workers", func(s size) string { return number(replicas * s.cores(mergeYards)) }},
		{"metrics-generators", func(s size) string { return number(s.cores(generatorYards)) }},
		{"queriers, for each metrics query per second", func(s size) string { return number(s.queryTime()) }},
	})
	write("nodes of 8 cores", []row{
		{"distributors", func(s size) string { return nodes(s.cores(distributorYards), 2) }},
		{"ingesters, replication factor 3", func(s size) string { return fmt.Sprint(s.ingesters()) }},
		{"metrics-generators", func(s size) string { return nodes(s.cores(generatorYards), 1) }},
		{"queriers, for each metrics query per second", func(s size) string { return nodes(s.queryTime(), 1) }},
	})
	write("processes of 2 cores", []row{ // the merges of a worker use one of them
		{"backend workers", func(s size) string { return fmt.Sprint(s.workers()) }},
	})
	write("disk, GB", []row{
		{"each ingester, with the number of nodes above", func(s size) string { return number(s.ingesterDisk() / 1e9) }},
	})
	write("network, Gbit/s", []row{
		{"senders to distributors", func(s size) string { return number(s.spansPerSecond * wireBytes * 8 / 1e9) }},
		{"distributors to ingesters", func(s size) string {
			return number(replicas * s.spansPerSecond * copyBytes * 8 / 1e9)
		}},
		{"the part of this traffic that crosses zones", func(s size) string { return number(s.betweenZones() * 8 / 1e9) }},
	})
	uploads := func(s size) float64 { return replicas * s.spansPerSecond / ingesterBlock }
	write("object storage", []row{
		{"days of retention", func(s size) string { return number(s.storedBytes / s.spansPerSecond / bytesPerSpan / secondsPerDay) }},
		{"blocks", func(s size) string { return number(s.blocks()) }},
		{"blocks uploaded by ingesters, per second", func(s size) string { return number(uploads(s)) }},
		{"objects written, per second", func(s size) string { return number(s.objectsWritten(replicas)) }},
		{"MB written, per second", func(s size) string { return number(s.spansPerSecond * bytesPerSpan * (replicas + merges()) / 1e6) }},
	})
	for _, p := range writePaths {
		writeWith(rate, p.name+", dollars a month", p.costRows())
	}
	write("block list", []row{
		{"requests of a complete listing", func(s size) string { return number(s.blocks() * objectsPerBlock / objectsPerList) }},
		{"index that each reader loads when it changes, MB", func(s size) string { return number((s.blocks()*indexBytesPerBlock + s.old()*indexBytesPerOld) / 1e6) }},
		{"memory in each reader, MB", func(s size) string { return number((s.blocks()*memoryPerBlock + s.old()*memoryPerOld) / 1e6) }},
	})
	write("find a trace by ID, without a time range", []row{
		{"requests without trace indexes", func(s size) string { return number(2 * s.blocks()) }},
		{"GB read without trace indexes", func(s size) string { return number(s.blocks() * mergedBlock * tailBytesPerSpan / 1e9) }},
		{"requests with trace indexes", func(s size) string { return number(math.Ceil(s.blocks() / blocksPerTraceIndex)) }},
		{"MB read with trace indexes", func(s size) string { return number(s.blocks() * shardBytesPerBlock / 1e6) }},
		{"size of the trace indexes, GB", func(s size) string { return number(s.storedBytes / bytesPerSpan / spansPerTrace * fingerprint / 1e9) }},
	})
	return strings.TrimSuffix(b.String(), "\n")
}

// secondDigit returns the value of the second digit of a positive number.
func secondDigit(v float64) float64 { return math.Pow(10, math.Floor(math.Log10(v))-1) }

// rounded rounds a positive number to two digits.
func rounded(v float64) float64 { return math.Round(v/secondDigit(v)) * secondDigit(v) }

// number formats a number with two digits.
func number(v float64) string {
	if v == 0 {
		return "0"
	}
	unit := secondDigit(v)
	v = rounded(v)
	if v < 10 {
		return strings.TrimSuffix(fmt.Sprintf("%.*f", max(0, int(-math.Floor(math.Log10(unit)+0.5))), v), ".0")
	}
	text := fmt.Sprintf("%.0f", v)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// table describes what check measured.
func (m *measured) table() string {
	var b strings.Builder
	fmt.Fprintf(&b, "| %s blocks | listings | reads | kB |\n|---|---|---|---|\n", number(float64(m.Blocks)))
	for _, r := range []struct {
		name string
		cost
	}{{"first list of blocks without an index", m.List}, {"with the index", m.Index}, {"poll without a change", m.Poll}, {"open one block", m.Open},
		{"find a trace in the trace indexes, first", m.Find}, {"again", m.Again}} {
		fmt.Fprintf(&b, "| %s | %d | %d | %.0f |\n", r.name, r.Lists, r.Gets, float64(r.Bytes)/1e3)
	}
	fmt.Fprintf(&b, "\n%d trace indexes; %d of %d blocks are opened for the trace. The block list takes %d bytes of memory per block, the index %d bytes, and %d for a\nreplaced block.\n",
		m.TraceIndexes, m.Candidates, m.Blocks, m.Memory/int64(m.Blocks), m.Index.Bytes/int64(m.Blocks), m.Replaced)
	return b.String()
}
