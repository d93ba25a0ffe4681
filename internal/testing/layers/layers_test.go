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

	"github.com/ringctl/ringctl/internal/testing/testsize"
)

const module = "github.com/ringctl/ringctl/"

// The imports of two packages, whose lists are too long for the table. The command backup calls running nodes.
const (
	cliImports = "engine/internal/bucket engine/internal/upkeep/migration engine/internal/storage/sharedbucket" +
		" engine/internal/app/assembly engine/internal/app/config" +
		" engine/internal/app/tempoconfig engine/internal/app/memory internal/support/security" +
		" internal/support/folderlock engine/internal/app/machine internal/support/clock engine/internal/upkeep/backup" +
		" engine/internal/storage/identity engine/internal/node/peer/peerpb engine/internal/storage/catalog internal/support/humanize internal/support/shell"
	// Backups compare and rewrite spans, and follow the retention, the deletions and the ID of their source.
	backupImports = "engine/internal/upkeep/compactor engine/internal/upkeep/elsewhere" +
		" engine/internal/upkeep/retention engine/internal/storage/identity engine/internal/storage/tracemarks" +
		" internal/spans/tenant internal/spans/trace internal/support/humanize "
	s3Imports = "internal/support/security internal/support/awsauth internal/support/secret engine/internal/bucket" +
		" engine/internal/bucket/bucketio engine/internal/bucket/lifecycle"
)

// reuse keeps the scratch memory of one query.
const reuse = " engine/internal/support/freelist"

// layers lists the packages of this module that each package may import. Domain packages import domain only;
// transport and storage import domain; components import all three but not each other; only the assembly imports
// components. Add a new import here with its reason.
var layers = map[string]string{
	// domain
	"internal/spans/trace":                   "",
	"internal/spans/tenant":                  "internal/support/yamltree",
	"internal/support/secret":                "",
	"internal/support/naming":                "",
	"internal/support/metric":                "internal/support/naming",
	"internal/support/security":              "",                         // TLS for all listeners and clients
	"internal/spans/auth":                    "internal/spans/tenant",    // tokens of clients
	"engine/internal/support/connlimit":      "",                         // connections per remote address
	"engine/internal/app/kubernetes":         "internal/support/kubeapi", // why a pod is asked to stop
	"internal/support/panics":                "",                         // one request that panics fails alone
	"internal/cluster/ring":                  "internal/support/humanize internal/support/naming",
	"internal/cluster/partition":             "internal/cluster/ring internal/support/naming",
	"internal/spans/traceql":                 "internal/support/humanize internal/spans/trace",
	"engine/internal/columnar":               "internal/spans/trace" + groupParts,
	"engine/internal/support/gap":            "", // what a result lacks
	"engine/internal/query/internal/planner": evaluation + reuse,
	"engine/internal/support/lru":            "",
	"engine/internal/columnar/recall":        "engine/internal/columnar", // typed results that segments keep
	"engine/internal/support/outcomes":       "internal/cluster/ringapi", // recent failures, for ringctl
	"engine/internal/support/checksum":       "",
	"internal/support/slowlock":              "",
	"engine/internal/support/freelist":       "",
	"engine/internal/support/pause":          "internal/support/clock",
	"engine/internal/support/budget":         "", // memory of queries
	"engine/internal/query/eval":             "internal/spans/trace internal/spans/traceql engine/internal/columnar engine/internal/support/budget",
	"engine/internal/query/dedup":            evaluation + " engine/internal/query/internal/planner engine/internal/columnar/namesakes" + groupParts,
	"engine/internal/query/search":           "internal/spans/trace internal/spans/traceql engine/internal/columnar engine/internal/support/budget engine/internal/query/eval engine/internal/query/dedup engine/internal/columnar/readplan" + reuse,
	"engine/internal/query/metrics":          evaluation + " engine/internal/query/dedup engine/internal/query/internal/planner" + groupParts + reuse,
	"engine/internal/query/tags":             evaluation + " engine/internal/query/dedup engine/internal/query/internal/planner",
	"engine/internal/query":                  "internal/spans/trace internal/spans/traceql engine/internal/query/dedup engine/internal/query/search engine/internal/query/metrics engine/internal/query/tags",
	"engine/internal/query/executor":         "internal/spans/trace internal/support/panics engine/internal/columnar engine/internal/columnar/readplan" + queries, // runs a request on several goroutines
	"engine/internal/query/querytest":        "engine/internal/columnar internal/spans/trace internal/spans/traceql" + queries,                                    // reference implementation
	"internal/cluster/ring/ringtest":         "internal/cluster/ring internal/testing/script",                                                                     // scripts and generated rings
	"internal/cluster/ringapi":               "internal/support/humanize internal/cluster/ring internal/cluster/partition",

	// the records of disks with spans outside the bucket, and their rules, which ringctl shares
	"engine/internal/replication/register": domain + storage + " engine/internal/replication/replica engine/internal/support/gap internal/support/durable internal/support/shell",
	holders:                                "internal/cluster/ring internal/cluster/ringapi internal/support/humanize",

	// transport
	"internal/cluster/gossip":          "internal/support/clock internal/support/security internal/support/naming internal/support/metric internal/cluster/gossip/wire" + meter,
	"internal/cluster/gossip/wire":     "internal/support/naming",                                                 // messages as bytes, so that observers need no memberlist
	"internal/cluster/kv":              "internal/support/clock internal/cluster/ring internal/cluster/partition", // typed views of the two codecs
	"internal/cluster/kv/memkv":        "internal/cluster/kv",
	"internal/cluster/kv/gossipkv":     "internal/cluster/kv internal/cluster/gossip internal/cluster/ring internal/cluster/partition",
	"internal/cluster/kv/consulkv":     "internal/support/clock internal/cluster/kv",
	"internal/cluster/kv/etcdkv":       "internal/support/clock internal/cluster/kv",
	"engine/internal/storage/identity": "engine/internal/bucket",
	"engine/internal/node/multikv":     "internal/support/clock internal/cluster/kv internal/cluster/ring internal/cluster/partition", // a ring in two stores
	"internal/cluster/kv/kvtest":       "internal/cluster/kv internal/cluster/ring internal/cluster/partition",
	"engine/internal/node/membership": "internal/support/naming internal/support/metric internal/cluster/ring internal/cluster/partition internal/cluster/kv" +
		" internal/support/clock internal/cluster/ringapi internal/support/durable", // errors and audit records of the admin API
	"engine/internal/node/peer":         peerImports,
	"internal/support/awsauth":          "",
	"engine/internal/support/azureauth": "",
	"internal/cluster/spanlog":          "internal/support/security internal/spans/tenant internal/spans/trace internal/support/metric internal/cluster/ringapi internal/support/secret",
	"engine/internal/node/peer/peerpb":  "",

	"engine/internal/node/compression": "",
	"internal/cluster/traffic":         "internal/support/metric",
	// storage
	"internal/support/durable":                    "", // files that survive a power cut
	"internal/support/folderlock":                 "", // one process per folder
	"engine/internal/storage/wal":                 "internal/support/durable internal/support/folderlock" + diskSpace,
	"engine/internal/storage/wal/waltest":         "engine/internal/storage/wal", // a disk that breaks on purpose
	"engine/internal/bucket":                      "internal/support/clock",
	"engine/internal/bucket/local":                "engine/internal/bucket internal/support/durable",
	"engine/internal/bucket/s3":                   s3Imports,
	"engine/internal/bucket/rest":                 "internal/support/clock engine/internal/bucket engine/internal/bucket/bucketio",
	"engine/internal/bucket/gcs":                  "engine/internal/bucket engine/internal/bucket/rest engine/internal/bucket/lifecycle",
	"engine/internal/bucket/azure":                "engine/internal/support/azureauth engine/internal/bucket engine/internal/bucket/rest internal/support/secret engine/internal/bucket/bucketio",
	"engine/internal/bucket/buckettest":           "engine/internal/bucket",
	"engine/internal/storage/block":               blockImports,
	"engine/internal/columnar/parquet":            "", // Parquet pages and footers, no spans
	"engine/internal/storage/recent":              recentImports,
	"engine/internal/storage/traceindex":          "engine/internal/bucket internal/spans/trace", // which blocks may contain a trace
	"engine/internal/storage/catalog":             "internal/support/clock engine/internal/storage/traceindex internal/support/panics internal/support/metric internal/spans/tenant engine/internal/bucket engine/internal/storage/block engine/internal/bucket/local engine/internal/columnar internal/spans/trace engine/internal/storage/tempoblock engine/internal/bucket/rangecache engine/internal/columnar/readplan",
	"engine/internal/storage/catalog/catalogtest": "internal/spans/tenant engine/internal/bucket engine/internal/bucket/local engine/internal/storage/block engine/internal/storage/catalog engine/internal/storage/recent internal/spans/trace" + queries, // buckets that fail on purpose
	"engine/internal/upkeep/compactor":            "engine/internal/columnar internal/spans/trace engine/internal/storage/blockparts internal/spans/tenant engine/internal/bucket engine/internal/bucket/local engine/internal/storage/block engine/internal/storage/catalog engine/internal/storage/tempoblock engine/internal/query/dedup",

	// It decides whether the spans of a block are in other blocks, and writes those that are not.
	"engine/internal/upkeep/elsewhere": "engine/internal/storage/block engine/internal/bucket engine/internal/columnar engine/internal/upkeep/compactor internal/spans/trace " +
		"engine/internal/storage/blockparts engine/internal/query/dedup engine/internal/storage/tempoblock",
	"engine/internal/storage/blockparts": "engine/internal/columnar internal/spans/trace " +
		"engine/internal/storage/block engine/internal/bucket/local engine/internal/storage/recent", // writes a large block span by span
	"engine/internal/storage/tracemarks":   "internal/support/clock engine/internal/storage/block engine/internal/bucket internal/spans/tenant internal/spans/trace", // deletions and pins
	"engine/internal/storage/sharedbucket": "engine/internal/bucket engine/internal/storage/block",
	"engine/internal/upkeep/migration":     "engine/internal/bucket engine/internal/storage/block engine/internal/storage/catalog engine/internal/upkeep/compactor engine/internal/storage/sharedbucket",
	"internal/testing/tempotest":           "internal/spans/trace engine/internal/bucket engine/internal/storage/block",

	"engine/internal/bucket/diskspace": "engine/internal/bucket internal/support/clock", // the free space of a disk
	"engine/internal/upkeep/retention": "engine/internal/bucket",                        // the retention that was set

	"engine/internal/bucket/lifecycle": "", // rules by which a store removes objects
	"engine/internal/upkeep/backup": backupImports +
		"engine/internal/bucket engine/internal/bucket/local engine/internal/storage/block engine/internal/storage/catalog engine/internal/columnar" +
		" engine/internal/support/checksum engine/internal/storage/sharedbucket",

	"engine/internal/storage/tempoblock": tempoImports, // blocks of Grafana Tempo

	summaries: evaluation + " engine/internal/query/dedup",

	"engine/internal/columnar/namesakes": "engine/internal/columnar internal/spans/trace", // many spans with one ID

	"engine/internal/columnar/groupset": "internal/spans/trace engine/internal/columnar/parquet",                // distinct resources
	"engine/internal/support/querycost": "",                                                                     // requests of one query
	"engine/internal/node/rendezvous":   "",                                                                     // owners without a ring
	"engine/internal/columnar/readplan": "engine/internal/columnar internal/spans/trace internal/spans/traceql", // what a query is going to read
	"engine/internal/bucket/bucketio":   "internal/support/clock engine/internal/bucket internal/support/metric internal/support/panics engine/internal/support/querycost",
	"engine/internal/storage/readahead": "engine/internal/columnar internal/spans/trace engine/internal/columnar/readplan engine/internal/bucket/rangecache", // carries out read plans
	"engine/internal/bucket/rangecache": "engine/internal/bucket internal/support/folderlock internal/support/metric internal/support/panics",
	"engine/internal/node/remotecache":  "internal/support/clock internal/support/metric internal/support/secret internal/support/security internal/cluster/gossip engine/internal/node/rendezvous",
	// components
	"engine/internal/write/receiver":               receiverImports,
	"internal/spans/translator":                    "internal/spans/trace",                                                                       // spans of Jaeger and Zipkin to OTLP
	"engine/internal/support/oncelog":              "",                                                                                           // a mistake is logged once
	"engine/internal/support/wrongport":            "",                                                                                           // refuses senders in their own protocol
	"engine/internal/app/witness":                  "internal/cluster/ringapi",                                                                   // checks whether requests could be served
	"engine/internal/write/usage":                  "internal/support/metric internal/support/naming internal/spans/tenant internal/spans/trace", // cost attribution
	"engine/internal/write/forwarders":             "internal/support/metric internal/support/naming internal/support/panics",                    // copies of spans for other receivers
	"engine/internal/write/distributor":            distributorImports,
	"engine/internal/replication/replica":          domain + transport + storage + " internal/support/clock",
	"engine/internal/replication/ingester":         domain + " engine/internal/replication/replica",
	"engine/internal/write/blockbuilder":           "internal/support/metric" + domain + transport + storage,
	"engine/internal/replication/livestore":        domain + " internal/support/clock engine/internal/replication/replica engine/internal/storage/recent engine/internal/storage/block internal/cluster/spanlog",
	"engine/internal/read/querier":                 domain + transport + storage + " internal/support/clock",
	"engine/internal/read/frontend":                frontendImports,
	"engine/internal/read/frontend/tempopb":        "", // Tempo's messages
	"engine/internal/upkeep/backendworker":         workerImports + " internal/support/clock",
	"engine/internal/admin/ringadmin":              ringadminImports,
	"engine/internal/read/tracediff":               "internal/spans/trace internal/spans/traceql", // compares two traces
	"engine/internal/read/tracepart":               "engine/internal/storage/recent" + domain,     // filters and prunes one trace
	"engine/internal/admin/traceadmin":             "engine/internal/storage/tracemarks engine/internal/admin/traceadmin/redactionpb internal/spans/traceapi engine/internal/node/peer/peerpb" + domain,
	"engine/internal/admin/traceadmin/redactionpb": "", // Tempo's messages
	"engine/internal/upkeep/cleanupload":           "internal/spans/trace engine/internal/columnar engine/internal/bucket/local" + storage,
	"engine/internal/admin/overridesapi":           "internal/spans/tenant engine/internal/bucket",

	"engine/internal/admin/localapi": "internal/support/panics internal/tracing/traceclient", // calls the API of the own process
	"engine/internal/admin/mcpserver": "internal/spans/traceql internal/support/metric engine/internal/admin/localapi internal/tracing/traceclient" +
		" internal/tracing/explore docs",

	"engine/internal/generator":             domain + " internal/support/metric internal/cluster/spanlog internal/support/durable engine/internal/generator/processor engine/internal/generator/registry engine/internal/generator/remotewrite",
	"engine/internal/generator/processor":   "internal/spans/trace internal/spans/tenant engine/internal/generator/registry",                                                     // spans to metrics
	"engine/internal/generator/registry":    "internal/spans/trace",                                                                                                              // series and their limits
	"engine/internal/generator/remotewrite": "internal/support/awsauth engine/internal/support/azureauth internal/support/metric internal/spans/tenant internal/support/durable", // series to Prometheus
	"engine/internal/generator/forwarder":   "internal/support/metric" + domain,                                                                                                  // spans from distributors to generators

	// assembly
	"engine":                          "engine/internal/app/cli engine/internal/app/assembly engine/internal/app/config engine/internal/node/remotecache engine/internal/write/forwarders engine/internal/write/usage",
	"engine/internal/app/cli":         cliImports,
	"engine/internal/app/assembly":    "*",
	"engine/internal/app/config":      "*", // the settings of every package
	"engine/internal/app/tempoconfig": "internal/spans/tenant internal/support/yamltree",
	"engine/internal/app/memory":      "internal/support/metric internal/support/clock",

	"engine/internal/app/machine": "internal/support/folderlock internal/spans/tenant", // checks at the start

	"engine/internal/e2e/enginetest":    "*",
	"engine/internal/e2e/robustness":    "",
	"engine/internal/e2e/vectorcheck":   "*",
	"cmd/tempod":                        "engine",
	"bench/gen":                         "",
	"engine/internal/bench/scale":       "internal/spans/trace engine/internal/bucket engine/internal/bucket/local engine/internal/storage/block engine/internal/storage/catalog engine/internal/upkeep/compactor engine/internal/storage/recent engine/internal/upkeep/backendworker", // a large bucket
	"internal/testing/shapes":           "internal/spans/trace",
	"bench/e2e":                         "bench/gen internal/testing/shapes engine/internal/columnar/parquet", // sizes of the columns of a block
	"engine/internal/bench/shift":       "engine/internal/storage/block engine/internal/columnar/parquet",     // copies of a block
	"docs":                              "",                                                                   // documents that tempod serves
	"deploy/packages":                   "",
	"deploy/helm":                       "", // tests only
	"internal/testing/await":            "", // waits for processes in tests
	"internal/support/httpserve":        "", // shutdown of HTTP servers
	"engine/internal/support/grpcserve": "", // and of gRPC servers
	"internal/support/backoff":          "", // delays between retries
	"internal/testing/testbin":          "", // the programs, for tests
	"internal/testing/testsize":         "", // quick and long tests
	"internal/support/clock":            "", // sleeps that end with a context
	"internal/ops/resolve":              "client/model internal/support/humanize",
	"internal/support/humanize":         "",                                               // text of messages
	"internal/cluster/lease":            "internal/cluster/ringapi",                       // leases on instances, for tempod and the client
	"internal/spans/traceapi":           "",                                               // deletions and pins over HTTP, for tempod and ringctl
	"internal/cluster/product":          "internal/cluster/ring internal/cluster/ringapi", // what differs between the products
	"internal/support/shell":            "",                                               // command lines to paste
	"internal/support/yamltree":         "",                                               // configuration files as trees
	"internal/testing/script":           "",                                               // runs text scripts as tests
	"internal/testing/reference":        "internal/testing/script",                        // generates docs/reference in tests
	"internal/testing/layers":           "",
	"internal/support/release":          "",
	"internal/released":                 "internal/testing/reference",
	// the parts of the client; each imports only those above it
	"client/internal/transport": clientBase + " internal/cluster/kv internal/cluster/kv/consulkv internal/cluster/kv/etcdkv",
	"client/internal/source":    clientBase + " internal/cluster/kv internal/cluster/ring internal/cluster/partition",
	"client/internal/leases":    clientBase + " client/internal/source internal/cluster/lease",
	"client/internal/probe": clientBase + " client/internal/source client/internal/leases client/internal/ringhistory" +
		" internal/cluster/kv internal/cluster/kv/etcdkv",
	"client/internal/topic":   clientBase + " client/internal/probe internal/cluster/spanlog",
	"client/internal/cluster": clientBase + " client/internal/source client/internal/probe internal/cluster/ring internal/cluster/partition",
	"client/internal/watch": clientBase + " client/internal/source client/internal/cluster internal/cluster/ring internal/cluster/partition" +
		" internal/cluster/kv/gossipkv", // for short heartbeats
	"client/internal/jobs": clientBase + " client/internal/source client/internal/leases client/internal/cluster" +
		" internal/cluster/ring internal/judge/stop",
	// the load of instances and tenants, which commands, the doctor and the dashboard show
	"internal/judge/load": "client/model internal/cluster/ring internal/cluster/partition internal/support/clock internal/cluster/product internal/support/shell",

	"internal/judge/load/loadtest": "client/model internal/cluster/gossip internal/cluster/ring internal/cluster/ringapi internal/judge/load",

	"internal/ops/tracks": "client/model internal/cluster/ring internal/support/humanize", // the picture of a ring, for screens and pages

	// client and dashboard
	"client/model":                        "internal/cluster/product internal/support/humanize internal/support/naming internal/spans/trace internal/cluster/ring internal/cluster/partition internal/cluster/gossip internal/support/shell internal/cluster/ringapi", // judges what a node knows
	"client":                              "internal/cluster/product internal/support/clock internal/cluster/lease client/model internal/cluster/ring internal/cluster/partition internal/cluster/ringapi internal/cluster/gossip" + clientParts,
	"client/internal/ringhistory":         "internal/cluster/ring",                          // the instances that have left a ring in etcd
	"client/internal/replay":              "",                                               // tests against recordings of real clusters
	"internal/testing/consultest":         "",                                               // a store for tests
	"internal/tracing/topology":           "",                                               // instances, operations and peers
	"internal/tracing/tracetree":          "internal/spans/trace internal/tracing/topology", // a trace as a tree of printable text
	"internal/tracing/tracefile":          "internal/spans/trace internal/spans/translator", // files of other programs to OTLP
	"internal/tracing/tracetree/treetest": "internal/spans/trace",
	"internal/tracing/traceclient": "internal/cluster/product client client/model internal/spans/trace internal/cluster/ringapi" +
		" internal/support/clock internal/spans/traceapi internal/tracing/tracetree internal/tracing/explore", // the HTTP APIs for traces

	"internal/tracing/explore": "internal/spans/trace internal/spans/traceql internal/support/humanize internal/tracing/tracetree internal/tracing/explore/origin" +
		" internal/tracing/topology",
	"internal/tracing/explore/origin":      "internal/support/humanize internal/tracing/topology internal/tracing/tracetree", // where time and errors arise
	"internal/tracing/explore/exploretest": "internal/spans/trace internal/testing/await internal/testing/testbin internal/tracing/traceclient",

	"engine/internal/admin/explorepage": "internal/spans/trace internal/spans/traceql client/model internal/tracing/explore" +
		" engine/internal/admin/localapi" +
		" internal/support/humanize internal/tracing/traceclient internal/tracing/tracetree", // the page at /, a client of the HTTP API

	"internal/ops/kube":          "client/model internal/support/naming internal/support/kubeapi", // the pods of a cluster
	"client/clienttest":          "client internal/cluster/ring internal/cluster/partition internal/cluster/ringapi internal/cluster/gossip internal/cluster/kv internal/cluster/kv/gossipkv engine/internal/node/membership engine/internal/admin/ringadmin internal/cluster/lease",
	"engine/internal/e2e/trials": "client client/model internal/cluster/gossip internal/cluster/kv/gossipkv internal/cluster/ring", // can-stop on real processes
	"client/doctor":              doctorImports,
	"internal/ops/history":       "client/model client internal/cluster/ring internal/cluster/partition internal/cluster/gossip",
	"tui/viewmodel":              "client/model client client/doctor internal/judge/load internal/ops/tracks tui/widget" + domain,
	"tui/screen": "internal/tracing/explore internal/tracing/traceclient internal/tracing/tracetree internal/support/humanize client/model client" +
		" internal/support/shell internal/judge/load internal/ops/tracks client/doctor tui/viewmodel tui/widget" + domain, // how it is shown
	"tui/widget":                domain,
	"internal/testing/terminal": "internal/support/clock", // a real terminal, for tests
	"tui/pictures":              "internal/testing/terminal",
	"cmd/ringctl":               "*",
	"cmd/ringctl/document": "internal/spans/traceapi internal/tracing/traceclient internal/tracing/tracetree internal/support/humanize" +
		" internal/tracing/explore internal/judge/load client/model client cmd/ringctl/render internal/cluster/ringapi", // answers as tables and data
	"cmd/ringctl/monitor": "client/model client cmd/ringctl/document cmd/ringctl/render",
	"cmd/ringctl/command": "internal/cluster/product internal/spans/traceapi internal/tracing/traceclient internal/tracing/tracefile internal/support/humanize client/model client internal/ops/kube internal/support/shell client/doctor internal/ops/history cmd/ringctl/render cmd/ringctl/settings cmd/ringctl/document cmd/ringctl/monitor internal/cluster/ring internal/cluster/partition internal/cluster/ringapi internal/cluster/gossip internal/spans/trace" +
		" internal/support/clock internal/tracing/explore internal/tracing/tracetree internal/ops/guard internal/ops/resolve internal/ops/rollout internal/judge/load",
	"tui": "internal/cluster/product internal/support/humanize internal/ops/resolve internal/tracing/traceclient internal/tracing/tracetree" +
		" internal/support/clock internal/tracing/explore internal/judge/load" +
		" client/model client client/doctor internal/ops/history tui/viewmodel tui/screen tui/widget" + domain,
	"cmd/ringctl/settings": "internal/support/durable client internal/support/security internal/support/humanize internal/support/folderlock" +
		" internal/support/clock", // the cluster secret

	"internal/ops/guard":       "client client/model internal/ops/kube internal/support/naming internal/support/security internal/support/clock internal/judge/stop",
	"internal/ops/rollout":     "client client/model internal/support/clock internal/support/shell internal/judge/stop",
	"internal/judge/stop":      "client/model internal/support/naming internal/cluster/product", // the procedure of all stops
	"internal/support/kubeapi": "internal/support/naming internal/support/clock",
	"cmd/ringctl/render":       "client internal/cluster/ring internal/cluster/partition internal/cluster/ringapi internal/support/yamltree",
	"cmd/ringctl/demo":         "client/model internal/support/folderlock client tui internal/spans/trace internal/cluster/ring internal/cluster/partition internal/cluster/ringapi internal/cluster/gossip",
}

const (
	// anywhere lists small packages that know nothing of spans or rings, which every package may import.
	anywhere = " internal/support/release engine/internal/support/gap engine/internal/columnar/recall" +
		" engine/internal/support/checksum engine/internal/support/lru internal/support/backoff engine/internal/support/pause" +
		" internal/support/httpserve engine/internal/support/grpcserve" +
		" engine/internal/support/oncelog engine/internal/support/wrongport internal/support/slowlock"

	// diskSpace is for the packages that stop writing before a disk is full.
	diskSpace = " engine/internal/bucket/diskspace"

	// The pages have an audit file, and show the judgement of ringctl.
	ringadminImports = domain + transport + " internal/support/durable client client/model internal/support/humanize internal/ops/tracks"

	receiverImports = "internal/spans/auth engine/internal/support/connlimit internal/support/awsauth internal/support/metric internal/support/panics" +
		" internal/spans/translator internal/cluster/spanlog internal/cluster/ringapi engine/internal/support/outcomes" + domain
	peerImports = "internal/support/clock internal/support/panics internal/spans/trace engine/internal/columnar internal/spans/traceql engine/internal/node/peer/peerpb" +
		" engine/internal/support/querycost engine/internal/node/compression" + meter + queries
	meter = " internal/cluster/traffic"

	distributorImports = "internal/support/metric engine/internal/node/membership engine/internal/node/peer internal/cluster/spanlog engine/internal/support/outcomes" + domain

	frontendImports = "engine/internal/read/tracediff engine/internal/read/tracepart engine/internal/storage/catalog engine/internal/storage/block" +
		" engine/internal/read/frontend/tempopb engine/internal/support/querycost engine/internal/node/rendezvous" +
		" engine/internal/support/outcomes" + domain + transport

	blockImports = "engine/internal/columnar/groupset internal/support/panics internal/spans/trace engine/internal/columnar/namesakes" +
		" internal/spans/tenant engine/internal/columnar engine/internal/bucket engine/internal/columnar/parquet internal/support/durable engine/internal/support/budget" +
		" engine/internal/columnar/readplan engine/internal/bucket/rangecache engine/internal/storage/readahead"

	recentImports = "engine/internal/columnar/groupset internal/support/metric internal/spans/trace internal/spans/tenant engine/internal/columnar" +
		" engine/internal/storage/wal engine/internal/storage/block engine/internal/columnar/parquet engine/internal/bucket engine/internal/bucket/local internal/support/durable internal/support/clock" +
		" engine/internal/columnar/recall" + diskSpace // keeps the keys of spans with their row group
	workerImports = domain + transport + storage + diskSpace + " engine/internal/bucket/rangecache" +
		" engine/internal/columnar/readplan engine/internal/storage/tracemarks internal/support/panics internal/support/clock" +
		" engine/internal/upkeep/elsewhere"

	// The budget has the room for large dictionaries.
	tempoImports = "engine/internal/storage/blockparts internal/support/durable internal/spans/trace engine/internal/bucket engine/internal/bucket/local" +
		" engine/internal/storage/block engine/internal/columnar engine/internal/storage/recent engine/internal/columnar/parquet engine/internal/support/budget" +
		" engine/internal/columnar/readplan engine/internal/bucket/rangecache engine/internal/storage/readahead"

	evaluation = "internal/spans/trace internal/spans/traceql engine/internal/columnar engine/internal/support/budget engine/internal/query/eval" +
		" engine/internal/columnar/readplan"

	groupParts = " engine/internal/columnar/groupset"
	queries    = " engine/internal/query engine/internal/support/budget engine/internal/query/dedup engine/internal/query/eval engine/internal/query/executor engine/internal/query/metrics engine/internal/query/search engine/internal/query/tags"
	domain     = " internal/spans/trace internal/spans/tenant internal/cluster/ring internal/cluster/partition internal/spans/traceql engine/internal/columnar" + queries + " internal/cluster/ringapi"
	transport  = " internal/support/metric internal/cluster/kv internal/cluster/gossip engine/internal/node/membership engine/internal/node/peer engine/internal/node/peer/peerpb internal/cluster/spanlog"
	storage    = " engine/internal/storage/wal engine/internal/bucket engine/internal/storage/block engine/internal/storage/recent engine/internal/storage/catalog engine/internal/upkeep/compactor engine/internal/storage/traceindex"
)

const (
	clientBase = " internal/support/clock internal/cluster/product internal/support/humanize internal/support/naming internal/cluster/gossip internal/cluster/ringapi client/model client/internal/transport"

	doctorImports = "internal/support/humanize internal/cluster/product internal/support/shell internal/judge/load client/model client internal/cluster/ring internal/cluster/partition" +
		" internal/cluster/ringapi internal/cluster/gossip"
	clientParts = " client/internal/transport client/internal/source client/internal/leases client/internal/probe" +
		" client/internal/topic client/internal/cluster client/internal/watch client/internal/jobs internal/judge/stop" +
		" internal/judge/load internal/support/humanize"
)

// tempod and ringctl must judge absent disks alike. So these packages may import the rules for them.
const (
	holders     = "internal/cluster/holders"
	holderUsers = "client client/model client/doctor engine/internal/replication/register" +
		" engine/internal/admin/traceadmin"
)

// Summaries answer queries for the blocks of an hour, and lie in their folders. So these packages may import them too.
const (
	summaries    = "engine/internal/query/summary"
	summaryUsers = "engine/internal/query engine/internal/query/metrics engine/internal/query/tags engine/internal/query/executor engine/internal/read/frontend" +
		" engine/internal/storage/catalog engine/internal/upkeep/backendworker engine/internal/upkeep/backup"
)

type goPackage struct {
	ImportPath string
	Imports    []string
	Deps       []string
}

func listPackages(t *testing.T) []goPackage {
	t.Helper()
	cmd := exec.Command("go", "list", "-json=ImportPath,Imports,Deps", module+"...")
	cmd.Dir = "../../.."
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
	const format = `{{range .Deps}}{{if eq . "` + module + `engine/internal/admin/mcpserver"}}{{$.ImportPath}}{{end}}{{end}}`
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
