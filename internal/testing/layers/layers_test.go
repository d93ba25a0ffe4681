package layers

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/testsize"
)

const module = "github.com/ringctl/ringctl/"

// The imports of two packages, whose lists are too long for the table. The command backup calls running nodes.
const (
	cliImports = "engine/bucket engine/internal/components/migration engine/internal/storage/sharedbucket" +
		" engine/internal/program/assembly engine/internal/program/config" +
		" engine/internal/program/tempoconfig engine/internal/support/memory engine/security" +
		" engine/folderlock engine/internal/support/machine internal/clock engine/internal/components/backup" +
		" engine/internal/storage/identity engine/peer/peerpb engine/catalog internal/humanize internal/shell"
	// Backups compare and rewrite spans, and follow the retention, the deletions and the ID of their source.
	backupImports = "engine/compactor engine/internal/storage/elsewhere" +
		" engine/internal/storage/retention engine/internal/storage/identity engine/internal/storage/tracemarks" +
		" engine/tenant engine/trace internal/humanize "
	s3Imports = "engine/security engine/internal/support/awsauth engine/secret engine/bucket" +
		" engine/internal/storage/bucketio engine/internal/storage/lifecycle"
)

// reuse keeps the scratch memory of one query.
const reuse = " engine/internal/support/freelist"

// layers lists the packages of this module that each package may import. Domain packages import domain only;
// transport and storage import domain; components import all three but not each other; only the assembly imports
// components. Add a new import here with its reason.
var layers = map[string]string{
	// domain
	"engine/trace":                     "",
	"engine/tenant":                    "internal/yamltree",
	"engine/secret":                    "",
	"engine/naming":                    "",
	"engine/metric":                    "engine/naming",
	"engine/security":                  "",                 // TLS for all listeners and clients
	"engine/auth":                      "engine/tenant",    // tokens of clients
	"engine/connlimit":                 "",                 // connections per remote address
	"engine/kubernetes":                "internal/kubeapi", // why a pod is asked to stop
	"engine/panics":                    "",                 // one request that panics fails alone
	"engine/ring":                      "internal/humanize engine/naming",
	"engine/partition":                 "engine/ring engine/naming",
	"engine/traceql":                   "internal/humanize engine/trace",
	"engine/columnar":                  "engine/trace" + groupParts,
	"engine/gap":                       "", // what a result lacks
	"engine/query/internal/planner":    evaluation + reuse,
	"engine/internal/support/lru":      "",
	"engine/internal/domain/recall":    "engine/columnar", // typed results that segments keep
	"engine/internal/support/outcomes": "engine/ringapi",  // recent failures, for ringctl
	"engine/internal/support/checksum": "",
	"engine/internal/support/slowlock": "",
	"engine/internal/support/freelist": "",
	"engine/internal/support/pause":    "internal/clock",
	"engine/query/budget":              "", // memory of queries
	"engine/query/eval":                "engine/trace engine/traceql engine/columnar engine/query/budget",
	"engine/query/dedup":               evaluation + " engine/query/internal/planner engine/internal/domain/namesakes" + groupParts,
	"engine/query/search":              "engine/trace engine/traceql engine/columnar engine/query/budget engine/query/eval engine/query/dedup engine/internal/domain/readplan" + reuse,
	"engine/query/metrics":             evaluation + " engine/query/dedup engine/query/internal/planner" + groupParts + reuse,
	"engine/query/tags":                evaluation + " engine/query/dedup engine/query/internal/planner",
	"engine/query":                     "engine/trace engine/traceql engine/query/dedup engine/query/search engine/query/metrics engine/query/tags",
	"engine/query/executor":            "engine/trace engine/panics engine/columnar engine/internal/domain/readplan" + queries, // runs a request on several goroutines
	"engine/query/querytest":           "engine/columnar engine/trace engine/traceql" + queries,                                // reference implementation
	"engine/ring/ringtest":             "engine/ring internal/script",                                                          // scripts and generated rings
	"engine/ringapi":                   "internal/humanize engine/ring engine/partition",

	// the records of disks with spans outside the bucket, and their rules, which ringctl shares
	"engine/internal/components/register": domain + storage + " engine/replica engine/gap engine/durable internal/shell",
	holders:                               "engine/ring engine/ringapi internal/humanize",

	// transport
	"engine/gossip":                     "internal/clock engine/security engine/naming engine/metric engine/gossip/wire" + meter,
	"engine/gossip/wire":                "engine/naming",                               // messages as bytes, so that observers need no memberlist
	"engine/kv":                         "internal/clock engine/ring engine/partition", // typed views of the two codecs
	"engine/kv/memkv":                   "engine/kv",
	"engine/kv/gossipkv":                "engine/kv engine/gossip engine/ring engine/partition",
	"engine/kv/consulkv":                "internal/clock engine/kv",
	"engine/kv/etcdkv":                  "internal/clock engine/kv",
	"engine/internal/storage/identity":  "engine/bucket",
	"engine/internal/transport/multikv": "internal/clock engine/kv engine/ring engine/partition", // a ring in two stores
	"engine/kv/kvtest":                  "engine/kv engine/ring engine/partition",
	"engine/membership": "engine/naming engine/metric engine/ring engine/partition engine/kv" +
		" internal/clock engine/ringapi engine/durable", // errors and audit records of the admin API
	"engine/peer":                       peerImports,
	"engine/internal/support/awsauth":   "",
	"engine/internal/support/azureauth": "",
	"engine/spanlog":                    "engine/security engine/tenant engine/trace engine/metric engine/ringapi engine/secret",
	"engine/peer/peerpb":                "",

	"engine/internal/transport/compression": "",
	"engine/internal/transport/traffic":     "engine/metric",
	// storage
	"engine/durable":             "", // files that survive a power cut
	"engine/folderlock":          "", // one process per folder
	"engine/wal":                 "engine/durable engine/folderlock" + diskSpace,
	"engine/wal/waltest":         "engine/wal", // a disk that breaks on purpose
	"engine/bucket":              "internal/clock",
	"engine/bucket/local":        "engine/bucket engine/durable",
	"engine/bucket/s3":           s3Imports,
	"engine/bucket/rest":         "internal/clock engine/bucket engine/internal/storage/bucketio",
	"engine/bucket/gcs":          "engine/bucket engine/bucket/rest engine/internal/storage/lifecycle",
	"engine/bucket/azure":        "engine/internal/support/azureauth engine/bucket engine/bucket/rest engine/secret engine/internal/storage/bucketio",
	"engine/bucket/buckettest":   "engine/bucket",
	"engine/block":               blockImports,
	"engine/block/parquet":       "", // Parquet pages and footers, no spans
	"engine/recent":              recentImports,
	"engine/traceindex":          "engine/bucket engine/trace", // which blocks may contain a trace
	"engine/catalog":             "internal/clock engine/traceindex engine/panics engine/metric engine/tenant engine/bucket engine/block engine/bucket/local engine/columnar engine/trace engine/tempoblock engine/internal/storage/rangecache engine/internal/domain/readplan",
	"engine/catalog/catalogtest": "engine/tenant engine/bucket engine/bucket/local engine/block engine/catalog engine/recent engine/trace" + queries, // buckets that fail on purpose
	"engine/compactor":           "engine/columnar engine/trace engine/internal/storage/blockparts engine/tenant engine/bucket engine/bucket/local engine/block engine/catalog engine/tempoblock engine/query/dedup",

	// It decides whether the spans of a block are in other blocks, and writes those that are not.
	"engine/internal/storage/elsewhere": "engine/block engine/bucket engine/columnar engine/compactor engine/trace " +
		"engine/internal/storage/blockparts engine/query/dedup engine/tempoblock",
	"engine/internal/storage/blockparts": "engine/columnar engine/trace " +
		"engine/block engine/bucket/local engine/recent", // writes a large block span by span
	"engine/internal/storage/tracemarks":   "internal/clock engine/block engine/bucket engine/tenant engine/trace", // deletions and pins
	"engine/internal/storage/sharedbucket": "engine/bucket engine/block",
	"engine/internal/components/migration": "engine/bucket engine/block engine/catalog engine/compactor engine/internal/storage/sharedbucket",
	"engine/tempoblock/tempotest":          "engine/trace engine/bucket engine/block",

	"engine/internal/storage/diskspace": "engine/bucket internal/clock", // the free space of a disk
	"engine/internal/storage/retention": "engine/bucket",                // the retention that was set

	"engine/internal/storage/lifecycle": "", // rules by which a store removes objects
	"engine/internal/components/backup": backupImports +
		"engine/bucket engine/bucket/local engine/block engine/catalog engine/columnar" +
		" engine/internal/support/checksum engine/internal/storage/sharedbucket",

	"engine/tempoblock": tempoImports, // blocks of Grafana Tempo

	summaries: evaluation + " engine/query/dedup",

	"engine/internal/domain/namesakes": "engine/columnar engine/trace", // many spans with one ID

	"engine/internal/domain/groupset":       "engine/trace engine/block/parquet",           // distinct resources
	"engine/internal/support/querycost":     "",                                            // requests of one query
	"engine/internal/domain/rendezvous":     "",                                            // owners without a ring
	"engine/internal/domain/readplan":       "engine/columnar engine/trace engine/traceql", // what a query is going to read
	"engine/internal/storage/bucketio":      "internal/clock engine/bucket engine/metric engine/panics engine/internal/support/querycost",
	"engine/internal/storage/readahead":     "engine/columnar engine/trace engine/internal/domain/readplan engine/internal/storage/rangecache", // carries out read plans
	"engine/internal/storage/rangecache":    "engine/bucket engine/folderlock engine/metric engine/panics",
	"engine/internal/transport/remotecache": "internal/clock engine/metric engine/secret engine/security engine/gossip engine/internal/domain/rendezvous",
	// components
	"engine/receiver":                                   receiverImports,
	"engine/receiver/translator":                        "engine/trace",                                           // spans of Jaeger and Zipkin to OTLP
	"engine/internal/support/oncelog":                   "",                                                       // a mistake is logged once
	"engine/internal/support/wrongport":                 "",                                                       // refuses senders in their own protocol
	"engine/internal/components/witness":                "engine/ringapi",                                         // checks whether requests could be served
	"engine/internal/components/usage":                  "engine/metric engine/naming engine/tenant engine/trace", // cost attribution
	"engine/internal/components/forwarders":             "engine/metric engine/naming engine/panics",              // copies of spans for other receivers
	"engine/distributor":                                distributorImports,
	"engine/replica":                                    domain + transport + storage + " internal/clock",
	"engine/ingester":                                   domain + " engine/replica",
	"engine/blockbuilder":                               "engine/metric" + domain + transport + storage,
	"engine/livestore":                                  domain + " internal/clock engine/replica engine/recent engine/block engine/spanlog",
	"engine/querier":                                    domain + transport + storage + " internal/clock",
	"engine/frontend":                                   frontendImports,
	"engine/frontend/tempopb":                           "", // Tempo's messages
	"engine/backendworker":                              workerImports + " internal/clock",
	"engine/ringadmin":                                  ringadminImports,
	"engine/internal/domain/tracediff":                  "engine/trace engine/traceql", // compares two traces
	"engine/internal/components/tracepart":              "engine/recent" + domain,      // filters and prunes one trace
	"engine/internal/components/traceadmin":             "engine/internal/storage/tracemarks engine/internal/components/traceadmin/redactionpb internal/traceapi engine/peer/peerpb" + domain,
	"engine/internal/components/traceadmin/redactionpb": "", // Tempo's messages
	"engine/internal/storage/cleanupload":               "engine/trace engine/columnar engine/bucket/local" + storage,
	"engine/overridesapi":                               "engine/tenant engine/bucket",

	"engine/internal/program/localapi": "engine/panics internal/traceclient", // calls the API of the own process
	"engine/mcpserver": "engine/traceql engine/metric engine/internal/program/localapi internal/traceclient" +
		" internal/explore docs",

	"engine/generator":             domain + " engine/metric engine/spanlog engine/durable engine/generator/processor engine/generator/registry engine/generator/remotewrite",
	"engine/generator/processor":   "engine/trace engine/tenant engine/generator/registry",                                                         // spans to metrics
	"engine/generator/registry":    "engine/trace",                                                                                                 // series and their limits
	"engine/generator/remotewrite": "engine/internal/support/awsauth engine/internal/support/azureauth engine/metric engine/tenant engine/durable", // series to Prometheus
	"engine/generator/forwarder":   "engine/metric" + domain,                                                                                       // spans from distributors to generators

	// assembly
	"engine":                              "engine/internal/program/cli engine/internal/program/assembly engine/internal/program/config engine/internal/transport/remotecache engine/internal/components/forwarders engine/internal/components/usage",
	"engine/internal/program/cli":         cliImports,
	"engine/internal/program/assembly":    "*",
	"engine/internal/program/config":      "*", // the settings of every package
	"engine/internal/program/tempoconfig": "engine/tenant internal/yamltree",
	"engine/internal/support/memory":      "engine/metric internal/clock",

	"engine/internal/support/machine": "engine/folderlock engine/tenant", // checks at the start

	"engine/enginetest":                  "*",
	"engine/internal/program/robustness": "",
	"engine/ring/vectorcheck":            "*",
	"cmd/tempod":                         "engine",
	"bench/gen":                          "",
	"bench/scale":                        "engine/trace engine/bucket engine/bucket/local engine/block engine/catalog engine/compactor engine/recent engine/backendworker", // a large bucket
	"bench/internal/shapes":              "engine/trace",
	"bench/e2e":                          "bench/gen bench/internal/shapes engine/block/parquet", // sizes of the columns of a block
	"bench/shift":                        "engine/block engine/block/parquet",                    // copies of a block
	"docs":                               "",                                                     // documents that tempod serves
	"deploy/packages":                    "",
	"deploy/helm":                        "", // tests only
	"internal/await":                     "", // waits for processes in tests
	"internal/httpserve":                 "", // shutdown of HTTP servers
	"internal/grpcserve":                 "", // and of gRPC servers
	"internal/backoff":                   "", // delays between retries
	"internal/testbin":                   "", // the programs, for tests
	"internal/testsize":                  "", // quick and long tests
	"internal/clock":                     "", // sleeps that end with a context
	"internal/resolve":                   "client/model internal/humanize",
	"internal/humanize":                  "",                           // text of messages
	"internal/lease":                     "engine/ringapi",             // leases on instances, for tempod and the client
	"internal/traceapi":                  "",                           // deletions and pins over HTTP, for tempod and ringctl
	"internal/product":                   "engine/ring engine/ringapi", // what differs between the products
	"internal/shell":                     "",                           // command lines to paste
	"internal/yamltree":                  "",                           // configuration files as trees
	"internal/script":                    "",                           // runs text scripts as tests
	"internal/reference":                 "internal/script",            // generates docs/reference in tests
	"internal/layers":                    "",
	"internal/release":                   "",
	"internal/released":                  "internal/reference",
	// the parts of the client; each imports only those above it
	"client/internal/transport": clientBase + " engine/kv engine/kv/consulkv engine/kv/etcdkv",
	"client/internal/source":    clientBase + " engine/kv engine/ring engine/partition",
	"client/internal/leases":    clientBase + " client/internal/source internal/lease",
	"client/internal/probe": clientBase + " client/internal/source client/internal/leases client/internal/ringhistory" +
		" engine/kv engine/kv/etcdkv",
	"client/internal/topic":   clientBase + " client/internal/probe engine/spanlog",
	"client/internal/cluster": clientBase + " client/internal/source client/internal/probe engine/ring engine/partition",
	"client/internal/watch": clientBase + " client/internal/source client/internal/cluster engine/ring engine/partition" +
		" engine/kv/gossipkv", // for short heartbeats
	"client/internal/jobs": clientBase + " client/internal/source client/internal/leases client/internal/cluster" +
		" engine/ring internal/stop",
	// the load of instances and tenants, which commands, the doctor and the dashboard show
	"internal/load": "client/model engine/ring engine/partition internal/clock internal/product internal/shell",

	"internal/load/loadtest": "client/model engine/gossip engine/ring engine/ringapi internal/load",

	"internal/tracks": "client/model engine/ring internal/humanize", // the picture of a ring, for screens and pages

	// client and dashboard
	"client/model":                "internal/product internal/humanize engine/naming engine/trace engine/ring engine/partition engine/gossip internal/shell engine/ringapi", // judges what a node knows
	"client":                      "internal/product internal/clock internal/lease client/model engine/ring engine/partition engine/ringapi engine/gossip" + clientParts,
	"client/internal/ringhistory": "engine/ring",                             // the instances that have left a ring in etcd
	"client/internal/replay":      "",                                        // tests against recordings of real clusters
	"client/internal/consultest":  "",                                        // a store for tests
	"internal/topology":           "",                                        // instances, operations and peers
	"internal/tracetree":          "engine/trace internal/topology",          // a trace as a tree of printable text
	"internal/tracefile":          "engine/trace engine/receiver/translator", // files of other programs to OTLP
	"internal/tracetree/treetest": "engine/trace",
	"internal/traceclient": "internal/product client client/model engine/trace engine/ringapi" +
		" internal/clock internal/traceapi internal/tracetree internal/explore", // the HTTP APIs for traces

	"internal/explore": "engine/trace engine/traceql internal/humanize internal/tracetree internal/explore/origin" +
		" internal/topology",
	"internal/explore/origin":      "internal/humanize internal/topology internal/tracetree", // where time and errors arise
	"internal/explore/exploretest": "engine/trace internal/await internal/testbin internal/traceclient",

	"engine/internal/program/explorepage": "engine/trace engine/traceql client/model internal/explore" +
		" engine/internal/program/localapi" +
		" internal/humanize internal/traceclient internal/tracetree", // the page at /, a client of the HTTP API

	"client/kube":              "client/model engine/naming internal/kubeapi", // the pods of a cluster
	"client/clienttest":        "client engine/ring engine/partition engine/ringapi engine/gossip engine/kv engine/kv/gossipkv engine/membership engine/ringadmin internal/lease",
	"client/clienttest/trials": "client client/model engine/gossip engine/kv/gossipkv engine/ring", // can-stop on real processes
	"client/doctor":            doctorImports,
	"client/history":           "client/model client engine/ring engine/partition engine/gossip",
	"tui/viewmodel":            "client/model client client/doctor internal/load internal/tracks tui/widget" + domain,
	"tui/screen": "internal/explore internal/traceclient internal/tracetree internal/humanize client/model client" +
		" internal/shell internal/load internal/tracks client/doctor tui/viewmodel tui/widget" + domain, // how it is shown
	"tui/widget":   domain,
	"tui/terminal": "internal/clock", // a real terminal, for tests
	"tui/pictures": "tui/terminal",
	"cmd/ringctl":  "*",
	"cmd/ringctl/document": "internal/traceapi internal/traceclient internal/tracetree internal/humanize" +
		" internal/explore internal/load client/model client cmd/ringctl/render engine/ringapi", // answers as tables and data
	"cmd/ringctl/monitor": "client/model client cmd/ringctl/document cmd/ringctl/render",
	"cmd/ringctl/command": "internal/product internal/traceapi internal/traceclient internal/tracefile internal/humanize client/model client client/kube internal/shell client/doctor client/history cmd/ringctl/render cmd/ringctl/settings cmd/ringctl/document cmd/ringctl/monitor engine/ring engine/partition engine/ringapi engine/gossip engine/trace" +
		" internal/clock internal/explore internal/tracetree internal/guard internal/resolve internal/rollout internal/load",
	"tui": "internal/product internal/humanize internal/resolve internal/traceclient internal/tracetree" +
		" internal/clock internal/explore internal/load" +
		" client/model client client/doctor client/history tui/viewmodel tui/screen tui/widget" + domain,
	"cmd/ringctl/settings": "engine/durable client engine/security internal/humanize engine/folderlock" +
		" internal/clock", // the cluster secret

	"internal/guard":     "client client/model client/kube engine/naming engine/security internal/clock internal/stop",
	"internal/rollout":   "client client/model internal/clock internal/shell internal/stop",
	"internal/stop":      "client/model engine/naming internal/product", // the procedure of all stops
	"internal/kubeapi":   "engine/naming internal/clock",
	"cmd/ringctl/render": "client engine/ring engine/partition engine/ringapi internal/yamltree",
	"cmd/ringctl/demo":   "client/model engine/folderlock client tui engine/trace engine/ring engine/partition engine/ringapi engine/gossip",
}

const (
	// anywhere lists small packages that know nothing of spans or rings, which every package may import.
	anywhere = " internal/release engine/gap engine/internal/domain/recall" +
		" engine/internal/support/checksum engine/internal/support/lru internal/backoff engine/internal/support/pause" +
		" internal/httpserve internal/grpcserve" +
		" engine/internal/support/oncelog engine/internal/support/wrongport engine/internal/support/slowlock"

	// diskSpace is for the packages that stop writing before a disk is full.
	diskSpace = " engine/internal/storage/diskspace"

	// The pages have an audit file, and show the judgement of ringctl.
	ringadminImports = domain + transport + " engine/durable client client/model internal/humanize internal/tracks"

	receiverImports = "engine/auth engine/connlimit engine/internal/support/awsauth engine/metric engine/panics" +
		" engine/receiver/translator engine/spanlog engine/ringapi engine/internal/support/outcomes" + domain
	peerImports = "internal/clock engine/panics engine/trace engine/columnar engine/traceql engine/peer/peerpb" +
		" engine/internal/support/querycost engine/internal/transport/compression" + meter + queries
	meter = " engine/internal/transport/traffic"

	distributorImports = "engine/metric engine/membership engine/peer engine/spanlog engine/internal/support/outcomes" + domain

	frontendImports = "engine/internal/domain/tracediff engine/internal/components/tracepart engine/catalog engine/block" +
		" engine/frontend/tempopb engine/internal/support/querycost engine/internal/domain/rendezvous" +
		" engine/internal/support/outcomes" + domain + transport

	blockImports = "engine/internal/domain/groupset engine/panics engine/trace engine/internal/domain/namesakes" +
		" engine/tenant engine/columnar engine/bucket engine/block/parquet engine/durable engine/query/budget" +
		" engine/internal/domain/readplan engine/internal/storage/rangecache engine/internal/storage/readahead"

	recentImports = "engine/internal/domain/groupset engine/metric engine/trace engine/tenant engine/columnar" +
		" engine/wal engine/block engine/block/parquet engine/bucket engine/bucket/local engine/durable internal/clock" +
		" engine/internal/domain/recall" + diskSpace // keeps the keys of spans with their row group
	workerImports = domain + transport + storage + diskSpace + " engine/internal/storage/rangecache" +
		" engine/internal/domain/readplan engine/internal/storage/tracemarks engine/panics internal/clock" +
		" engine/internal/storage/elsewhere"

	// The budget has the room for large dictionaries.
	tempoImports = "engine/internal/storage/blockparts engine/durable engine/trace engine/bucket engine/bucket/local" +
		" engine/block engine/columnar engine/recent engine/block/parquet engine/query/budget" +
		" engine/internal/domain/readplan engine/internal/storage/rangecache engine/internal/storage/readahead"

	evaluation = "engine/trace engine/traceql engine/columnar engine/query/budget engine/query/eval" +
		" engine/internal/domain/readplan"

	groupParts = " engine/internal/domain/groupset"
	queries    = " engine/query engine/query/budget engine/query/dedup engine/query/eval engine/query/executor engine/query/metrics engine/query/search engine/query/tags"
	domain     = " engine/trace engine/tenant engine/ring engine/partition engine/traceql engine/columnar" + queries + " engine/ringapi"
	transport  = " engine/metric engine/kv engine/gossip engine/membership engine/peer engine/peer/peerpb engine/spanlog"
	storage    = " engine/wal engine/bucket engine/block engine/recent engine/catalog engine/compactor engine/traceindex"
)

const (
	clientBase = " internal/clock internal/product internal/humanize engine/naming engine/gossip engine/ringapi client/model client/internal/transport"

	doctorImports = "internal/humanize internal/product internal/shell internal/load client/model client engine/ring engine/partition" +
		" engine/ringapi engine/gossip"
	clientParts = " client/internal/transport client/internal/source client/internal/leases client/internal/probe" +
		" client/internal/topic client/internal/cluster client/internal/watch client/internal/jobs internal/stop" +
		" internal/load internal/humanize"
)

// tempod and ringctl must judge absent disks alike. So these packages may import the rules for them.
const (
	holders     = "internal/holders"
	holderUsers = "client client/model client/doctor engine/internal/components/register" +
		" engine/internal/components/traceadmin"
)

// Summaries answer queries for the blocks of an hour, and lie in their folders. So these packages may import them too.
const (
	summaries    = "engine/internal/domain/summary"
	summaryUsers = "engine/query engine/query/metrics engine/query/tags engine/query/executor engine/frontend" +
		" engine/catalog engine/backendworker engine/internal/components/backup"
)

type goPackage struct {
	ImportPath string
	Imports    []string
	Deps       []string
}

func listPackages(t *testing.T) []goPackage {
	t.Helper()
	cmd := exec.Command("go", "list", "-json=ImportPath,Imports,Deps", module+"...")
	cmd.Dir = "../.."
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	var all []goPackage
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var p goPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

func TestLayers(t *testing.T) {
	seen := map[string]bool{}
	for _, p := range listPackages(t) {
		name := strings.TrimPrefix(p.ImportPath, module)
		seen[name] = true
		allowed, ok := layers[name]
		if !ok {
			t.Errorf("%s is not in the table: add it with its layer and the packages that it may import", name)
			continue
		}
		if allowed == "*" {
			continue
		}
		if slices.Contains(strings.Fields(summaryUsers), name) {
			allowed += " " + summaries
		}
		if slices.Contains(strings.Fields(holderUsers), name) {
			allowed += " " + holders
		}
		for _, imp := range p.Imports {
			other, ours := strings.CutPrefix(imp, module)
			if ours && !slices.Contains(strings.Fields(allowed+anywhere), other) {
				t.Errorf("%s imports %s, which the table does not allow", name, other)
			}
		}
	}
	for name := range layers {
		if !seen[name] {
			t.Errorf("the table names %s, which does not exist", name)
		}
	}
}

// The folders of engine/internal are layers: no package depends on a higher one, even through other packages, and only
// the highest depends on the client.
func TestLayersOfFolders(t *testing.T) {
	heights := map[string]int{"domain": 1, "support": 1, "storage": 2, "transport": 2, "components": 3, "program": 4}
	height := func(path string) int {
		parts := strings.Split(strings.TrimPrefix(path, module), "/")
		switch {
		case parts[0] == "client":
			return heights["program"]
		case !strings.HasPrefix(path, module+"engine/internal/"):
			return 0
		case heights[parts[2]] == 0:
			t.Fatalf("%s is in the folder %s, want one of %v", path, parts[2], heights)
		}
		return heights[parts[2]]
	}
	for _, p := range listPackages(t) {
		for _, other := range p.Deps {
			if own := height(p.ImportPath); own > 0 && height(other) > own {
				t.Errorf("%s depends on %s, want only its own layer and lower ones", p.ImportPath, other)
			}
		}
	}
}

// Linking the whole engine takes seconds, so other tests start the program from testbin. The example of package engine
// has to link it, because it shows how to embed it. The robustness test runs it in virtual time.
func TestFewTestsLinkTheEngine(t *testing.T) {
	testsize.OnlyLong(t)
	const format = `{{range .Deps}}{{if eq . "` + module + `engine/mcpserver"}}{{$.ImportPath}}{{end}}{{end}}`
	out, err := exec.CommandContext(t.Context(), "go", "list", "-test", "-f", format, module+"...").Output()
	if err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(`(?m)\w+\.test$`).FindAllString(string(out), -1)
	want := []string{"engine.test", "enginetest.test", "assembly.test", "cli.test", "robustness.test"}
	if !slices.Equal(got, want) {
		t.Errorf("%v link the whole engine, want only %v", got, want)
	}
}

func TestRingctlLinksNoCloudSDK(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"cmd/ringctl").Output()
	if err != nil {
		t.Fatal(err)
	}
	vendors := regexp.MustCompile(`(?m)^(github\.com/(aws|Azure|AzureAD)/|cloud\.google\.com/|golang\.org/x/oauth2/google).*`)
	if got := vendors.FindAllString(string(out), 5); len(got) > 0 {
		t.Errorf("ringctl links %v, want no SDK of a cloud", got)
	}
}
