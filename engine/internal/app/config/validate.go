package config

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/ringctl/ringctl/engine/internal/admin/ringadmin"
	"github.com/ringctl/ringctl/engine/internal/write/forwarders"
	"github.com/ringctl/ringctl/internal/support/security"
)

// minMemory is the smallest memory limit in which an idle process fits.
const minMemory = 32 << 20

var hostPattern = regexp.MustCompile(`^(\*\.)?\w[\w.-]*$`)

// Validate reports every mistake of the configuration, each with the key to change.
func (c *Config) Validate() error {
	var p problems
	for t := range strings.SplitSeq(c.Target, ",") {
		p.oneOf("target", strings.TrimSpace(t), Targets()...)
	}
	p.check(c.Instance.ID != "", "instance.id is empty; set it to a name that no other process of the cluster has")
	c.validateAddress(&p)
	p.port("server.http_listen_port", c.Server.HTTPPort)
	p.port("server.grpc_listen_port", c.Server.GRPCPort)
	p.endpoint("server.admin_listen_address", c.Server.AdminAddress)
	for _, host := range c.Server.Hosts() {
		p.check(hostPattern.MatchString(host),
			"server.http_allowed_hosts has %q; use a name such as tempo.example.org or *.example.org, without scheme and port",
			host)
	}
	p.check(c.Worker.MaxBackupAge >= 0, "backend_worker.max_backup_age is negative; 0s turns the warning off")
	p.check(c.Worker.Merges >= 0 && c.Worker.Merges <= maxMerges,
		"backend_worker.concurrent_merges is %d; use 1 to %d", c.Worker.Merges, maxMerges)
	p.check(c.Worker.Compaction.RemoveCopiesAfter >= 0, "backend_worker.compaction.remove_copies_after is negative")
	p.check(c.Tenants.Max >= 0, "tenants.max_tenants is %d; use a number of tenants, or 0 for no limit", c.Tenants.Max)
	p.callCompression(c.Server.GRPCCompression)
	p.oneOf("server.log_level", c.Server.LogLevel, "debug", "info", "warn", "error")
	p.oneOf("server.log_format", c.Server.LogFormat, "logfmt", "json")
	p.check(c.Memory.Limit == 0 || c.Memory.Limit >= minMemory,
		"memory.limit is %d; use at least %d bytes, or 0", c.Memory.Limit, minMemory)
	p.check(c.Storage.Trace.CacheBytes >= 0, "storage.trace.cache_bytes is %d; use a positive number, "+
		"or 0 for an eighth of the memory", c.Storage.Trace.CacheBytes)
	p.check(c.Memory.Ratio > 0 && c.Memory.Ratio <= 1,
		"memory.automemlimit_ratio is %v; use a value above 0 and at most 1", c.Memory.Ratio)
	p.check(c.HandoverTimeout >= 0 && c.ShutdownWait >= 0, "shutdown_delay and shutdown_handover_timeout must not be negative")
	p.oneOf("distributor.write_path", c.Distributor.WritePath, PathReplicated, PathPartitions, PathKafka)
	p.oneOf("distributor.carrier", c.Distributor.Carrier, "direct")
	p.check(c.Distributor.Receivers.MaxMessageBytes >= 1<<10 && c.Distributor.Receivers.MaxMessageBytes <= maxMessageBytes,
		"distributor.receivers.max_message_bytes is %d; use %d to %d, so that an export fits into a WAL record",
		c.Distributor.Receivers.MaxMessageBytes, 1<<10, maxMessageBytes)
	for _, e := range Listeners(c) {
		p.endpoint("distributor.receivers: the endpoint of "+e.Protocol, e.Address)
		p.listenerTLS("distributor.receivers: tls of "+e.Protocol, e.Certificates)
	}
	if err := c.Distributor.Usage.Validate(); err != nil {
		p = append(p, fmt.Errorf("distributor.usage.%w", err))
	}
	if err := forwarders.Validate(c.Distributor.Forwarders); err != nil {
		p = append(p, fmt.Errorf("distributor.forwarders: %w", err))
	}
	if kafka := c.Distributor.Receivers.Kafka; kafka != nil {
		if err := kafka.Validate(); err != nil {
			p = append(p, fmt.Errorf("distributor.receivers: %w", err))
		}
	}
	p.listenerTLS("server.http_tls_config", c.Server.HTTPTLS)
	p.listenerTLS("server.grpc_tls_config", c.Server.GRPCTLS)
	if err := c.TLS.Validate(); err != nil {
		p = append(p, fmt.Errorf("tls: %w", err))
	}
	if err := c.Memberlist.Validate(); err != nil {
		p = append(p, fmt.Errorf("memberlist: %w", err))
	}
	p.rings(c)
	p.check(c.Querier.MaxQueryBytes >= 1<<20 && c.Querier.MaxBytes >= c.Querier.MaxQueryBytes,
		"querier.max_bytes (%d) must be at least max_bytes_per_query (%d), which must be at least 1 MiB",
		c.Querier.MaxBytes, c.Querier.MaxQueryBytes)
	p.check(c.Querier.MaxTenantBytes == 0 ||
		(c.Querier.MaxTenantBytes >= 1<<20 && c.Querier.MaxTenantBytes <= c.Querier.MaxBytes),
		"querier.max_bytes_per_tenant is %d; use 1 MiB to querier.max_bytes (%d), "+
			"or 0 for half of querier.max_bytes with several tenants", c.Querier.MaxTenantBytes, c.Querier.MaxBytes)
	badLogsURL := checkLogsURL(c.Frontend.Page.LogsURL)
	p.check(badLogsURL == nil, "query_frontend.page.logs_url: %v", badLogsURL)
	p.check(min(c.Frontend.DefaultSpansPerSet, c.Frontend.MaxSpansPerSet, c.Frontend.MaxSeries, c.Frontend.MaxExemplars) >= 0,
		"query_frontend: default_spans_per_span_set, max_spans_per_span_set, max_response_series and max_exemplars must not be negative")
	p.check(c.Frontend.MaxOutstanding >= 1,
		"query_frontend.max_outstanding_per_tenant is %d; use at least 1", c.Frontend.MaxOutstanding)
	l := c.Ingester.Lifecycler
	p.check(l.Ring.ReplicationFactor >= 0 && l.Ring.ReplicationFactor <= 9,
		"ingester.lifecycler.ring.replication_factor is %d; use 1 to 9, or 0 for the default "+
			"(3 copies, or 1 copy while there is only one ingester)",
		l.Ring.ReplicationFactor)
	p.check(l.NumTokens >= 1 && l.NumTokens <= 4096, "ingester.lifecycler.num_tokens is %d; use 1 to 4096",
		l.NumTokens)
	p.check(!l.Ring.ZoneAwareness || c.Instance.Zone != "" || !c.Has(TargetIngester),
		"instance.zone is empty while ingester.lifecycler.ring.zone_awareness_enabled is on; set the zone of this process")
	p.recent("ingester", c.Ingester.Recent)
	p.recent("live_store", c.LiveStore.Recent)
	if c.UsesKafka() {
		if err := c.Ingest.Kafka.Validate(); err != nil {
			p = append(p, err)
		}
	}
	p.check(c.Builder.Concurrency >= 1, "block_builder.concurrency is %d; use at least 1", c.Builder.Concurrency)
	p.storage(c.Storage)
	p.freeSpace(c)
	p.reads(c)
	p.ringAdmin(c.RingAdmin)
	p.generator(c.Generator)
	if err := c.Overrides.Defaults.Validate(); err != nil {
		p = append(p, fmt.Errorf("overrides.defaults: %w", err))
	}
	p.userOverrides(c.Overrides.User)
	if len(p) > 0 {
		p = append(p, c.unexpanded) // the likely cause, if there is one
	}
	return errors.Join(p...)
}

type problems []error

func (p *problems) check(ok bool, format string, args ...any) {
	if !ok {
		*p = append(*p, fmt.Errorf(format, args...))
	}
}

func (p *problems) oneOf(key, value string, allowed ...string) {
	p.check(slices.Contains(allowed, value), "%s is %q; use one of %s", key, value, strings.Join(allowed, ", "))
}

func (p *problems) port(key string, n int) {
	p.check(n >= 0 && n <= 65535, "%s is %d; use a port from 1 to 65535, or 0 for any free port", key, n)
}

func (p *problems) endpoint(key, e string) {
	if e == "" {
		return
	}
	_, _, err := net.SplitHostPort(e)
	p.check(err == nil, "%s is %q; use the form host:port", key, e)
}

func (p *problems) listenerTLS(key string, l *security.ListenerConfig) {
	if err := l.Validate(); err != nil {
		*p = append(*p, fmt.Errorf("%s: %w", key, err))
	}
}

// rings checks the settings of every ring in RingTable.
func (p *problems) rings(c *Config) {
	for i := range RingTable {
		s := &RingTable[i]
		p.kvStore(s.Config+".kvstore", s.KVStore(c))
		p.storeLogins(c, s.Config+".kvstore", s.KVStore(c))
		if s.Instances == nil {
			continue
		}
		r := s.Instances(c)
		p.check(r.HeartbeatPeriod > 0, "%s.heartbeat_period must be positive", s.Config)
		p.check(r.HeartbeatTimeout > r.HeartbeatPeriod, "%s.heartbeat_timeout (%s) must be longer than heartbeat_period (%s)", s.Config, r.HeartbeatTimeout, r.HeartbeatPeriod)
	}
}

func (p *problems) recent(key string, r RecentConfig) {
	p.check(r.MaxBlockSpans >= 1024, "%s.max_block_spans is %d; use at least 1024", key, r.MaxBlockSpans)
	p.check(r.MaxTenantBytes >= 1<<20 && r.MaxNodeBytes >= r.MaxTenantBytes, "%s.max_bytes (%d) must be at least "+
		"max_bytes_per_tenant (%d), which must be at least 1 MiB", key, r.MaxNodeBytes, r.MaxTenantBytes)
}

// ringAdmin refuses a token that no change would be accepted with. The file may be
// created later: it is read for each change.
func (p *problems) ringAdmin(r RingAdminConfig) {
	err := ringadmin.CheckTokenFile(r.TokenFile)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return
	}
	where := ""
	if r.tokenLine > 0 {
		where = fmt.Sprintf("line %d: ", r.tokenLine)
	}
	*p = append(*p, fmt.Errorf("%sring_admin.token_file: %w", where, err))
}

func (p *problems) storage(s StorageConfig) {
	p.bucket("storage.trace", &s.Trace.BucketConfig)
	p.check(s.Trace.WAL.Path != "", "storage.trace.wal.path is empty")
	p.check(s.Trace.Poll > 0, "storage.trace.blocklist_poll must be positive")
}

// freeSpace refuses a share below 1, which is most likely a fraction: 0.1 for a tenth.
func (p *problems) freeSpace(c *Config) {
	const key = "backend_worker.compaction.min_free_disk_percent"
	share := c.Worker.Compaction.MinFreePercent
	p.check(share == 0 || (share >= 1 && share <= 90),
		"%s is %v; use 1 to 90, or 0 to never delete blocks to free space", key, share)
	p.check(share == 0 || c.Storage.Trace.Backend == "local",
		"%s needs the local backend; in object storage, max_stored_bytes limits the size of a tenant", key)
}

func (p *problems) userOverrides(u UserOverridesConfig) {
	if u.Client.Backend != "" {
		p.bucket("overrides.user_configurable_overrides.client", &u.Client)
	}
	p.check(u.Poll > 0, "overrides.user_configurable_overrides.poll_interval must be positive")
}
