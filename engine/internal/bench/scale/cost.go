package main

// Prices in dollars, as large clouds list them. scaling.md states them.
const (
	coreMonth      = 30 // with 4 GB of memory
	storedTerabyte = 23 // for a month
	millionWrites  = 5
	zoneTerabyte   = 20 // for both directions together
)

const (
	daysPerMonth    = 30
	secondsPerMonth = daysPerMonth * secondsPerDay
	retentionDays   = 14 // the default
)

// The Kafka write path, with brokers in three zones and three copies of the topic. The yardsticks are in
// bench/RESULTS.md.
const (
	kafkaReceiveYards = 0.79
	builderYards      = 0.66
	kafkaMergeYards   = 0.34
	kafkaLiveStores   = 2   // of each partition
	recordBytes       = 110 // of a span in a record, with snappy
	// kafkaCrossings counts how often a record crosses zones. Its leader is in another zone for two of three producers,
	// both followers are, and readers use a broker of their own zone.
	kafkaCrossings = 2./3 + 2
)

// writePath describes what one span takes on its way to merged blocks.
type writePath struct {
	name      string
	yards     float64 // of CPU time in all processes
	uploads   float64 // blocks that get the span before it is merged
	zoneBytes float64
}

var writePaths = []writePath{
	{
		name:  "`replicated` or `partitions`",
		yards: distributorYards + replicas*(storeYards+mergeYards), uploads: replicas, zoneBytes: (replicas - 1) * copyBytes,
	},
	{
		name:  "`kafka`, without the brokers",
		yards: kafkaReceiveYards + kafkaLiveStores*storeYards + builderYards + kafkaMergeYards, uploads: 1,
		zoneBytes: kafkaCrossings * recordBytes,
	},
}

// costRows returns the monthly costs of a write path, and their sum.
func (p writePath) costRows() (rows []row) {
	costs := []struct {
		name    string
		dollars func(s size) float64
	}{
		{"cores, with the reserve", func(s size) float64 { return s.cores(p.yards) / load * coreMonth }},
		{"bucket", func(s size) float64 {
			return s.spansPerSecond * bytesPerSpan * retentionDays * secondsPerDay / bytesPerTerabyte * storedTerabyte
		}},
		{"requests that write objects", func(s size) float64 {
			return s.objectsWritten(p.uploads) * secondsPerMonth / 1e6 * millionWrites
		}},
		{"traffic between zones", func(s size) float64 {
			return s.spansPerSecond * p.zoneBytes * secondsPerMonth / bytesPerTerabyte * zoneTerabyte
		}},
	}
	for _, c := range costs {
		rows = append(rows, row{c.name, func(s size) string { return number(c.dollars(s)) }})
	}
	return append(rows, row{"in all", func(s size) string {
		sum := 0.0
		for _, c := range costs {
			sum += c.dollars(s)
		}
		return number(sum)
	}})
}
