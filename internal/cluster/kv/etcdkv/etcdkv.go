// Package etcdkv keeps rings in etcd, under the same keys and in the same form as the dskit family does, so both kinds
// of process can share one etcd. Start with [Open].
package etcdkv

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/ringctl/ringctl/internal/cluster/kv"
	"github.com/ringctl/ringctl/internal/support/clock"
	"github.com/ringctl/ringctl/internal/support/security"
)

// Config holds the connection settings. The YAML keys are those of the `etcd` block of a ring's kvstore.
type Config struct {
	Endpoints   []string      `yaml:"endpoints"`
	DialTimeout time.Duration `yaml:"dial_timeout"`
	MaxRetries  int           `yaml:"max_retries"`
	Username    string        `yaml:"username"`
	Password    string        `yaml:"password"`

	TLS                security.Outgoing `yaml:"-"` // for https:// endpoints; TLSEnabled overrides it
	TLSEnabled         bool              `yaml:"tls_enabled"`
	CertPath           string            `yaml:"tls_cert_path"`
	KeyPath            string            `yaml:"tls_key_path"`
	CAPath             string            `yaml:"tls_ca_path"`
	ServerName         string            `yaml:"tls_server_name"`
	InsecureSkipVerify bool              `yaml:"tls_insecure_skip_verify"`
}

// DefaultConfig returns the settings for an etcd on this machine.
func DefaultConfig() Config {
	return Config{Endpoints: []string{"127.0.0.1:2379"}, DialTimeout: 10 * time.Second, MaxRetries: kv.MaxTries}
}

// Store is a kv.Store in etcd.
type Store struct {
	conn *connection
	cfg  Config
	log  *slog.Logger
}

var _ kv.Store = (*Store)(nil)

// Open returns a store without waiting for a connection. Calls wait until a server responds or their context is done.
func Open(cfg Config, log *slog.Logger) (*Store, error) {
	if len(cfg.Endpoints) == 0 {
		return nil, errors.New("etcd: endpoints is empty; list the address of at least one server")
	}
	conf := clientv3.Config{
		Endpoints: cfg.Endpoints, Username: cfg.Username, Password: cfg.Password,
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: cfg.DialTimeout, PermitWithoutStream: true,
		Logger: zap.NewNop(), // connection problems are returned as errors
	}
	if cfg.TLSEnabled {
		var err error
		cfg.TLS, err = cfg.loadTLS()
		if err != nil {
			return nil, fmt.Errorf("etcd: %w", err)
		}
	}
	// The client lets the first endpoint decide whether all of them use TLS.
	if cfg.TLS != nil && !strings.HasPrefix(cfg.Endpoints[0], "http://") {
		conf.DialOptions = []grpc.DialOption{grpc.WithTransportCredentials(cfg.TLS.Credentials())}
	}
	if cfg.MaxRetries <= 0 {
		cfg.MaxRetries = kv.MaxTries
	}
	return &Store{conn: newConnection(conf), cfg: cfg, log: log}, nil
}

// loadTLS reads the certificates, and follows their changes.
func (cfg Config) loadTLS() (security.Outgoing, error) {
	if (cfg.CertPath == "") != (cfg.KeyPath == "") {
		return nil, errors.New("tls: a client certificate needs both its file and the file of its key")
	}
	return security.Follow(security.Config{CAPath: cfg.CAPath, CertPath: cfg.CertPath, KeyPath: cfg.KeyPath,
		ServerName: cfg.ServerName, SkipVerify: cfg.InsecureSkipVerify})
}

// Close closes the connection and ends all watches.
func (s *Store) Close() error { return s.conn.close() }

// Get implements kv.Store.
func (s *Store) Get(ctx context.Context, key string) ([]byte, error) {
	cur, _, err := s.get(ctx, key)
	if err != nil || cur == nil {
		return nil, err
	}
	return cur.Value, nil
}

// GetAt returns the value of a key at a revision, and the revision that wrote it. Revision 0 is the current one. The value
// is nil if the key did not exist then, or if that revision has been compacted.
func (s *Store) GetAt(ctx context.Context, key string, revision int64) (value []byte, written int64, err error) {
	resp, err := s.conn.get(ctx, key, clientv3.WithRev(revision))
	switch {
	case errors.Is(err, rpctypes.ErrCompacted):
		return nil, 0, nil
	case err != nil:
		return nil, 0, fmt.Errorf("etcd: get %s at revision %d: %w", key, revision, err)
	case len(resp.Kvs) == 0:
		return nil, 0, nil
	}
	return resp.Kvs[0].Value, resp.Kvs[0].ModRevision, nil
}

// get returns the entry, or nil, and the revision of the response.
func (s *Store) get(ctx context.Context, key string) (*mvccpb.KeyValue, int64, error) {
	resp, err := s.conn.get(ctx, key)
	if err != nil {
		return nil, 0, fmt.Errorf("etcd: get %s: %w", key, err)
	}
	if len(resp.Kvs) == 0 {
		return nil, resp.Header.Revision, nil
	}
	return resp.Kvs[0], resp.Header.Revision, nil
}

// CAS implements kv.Store.
func (s *Store) CAS(ctx context.Context, key string, f func(in []byte) (out []byte, retry bool, err error)) error {
	return kv.Retry(ctx, "etcd: compare-and-swap "+key, s.cfg.MaxRetries, backoff, func() (bool, error) { return s.try(ctx, key, f) })
}

// try makes one attempt; done reports that err is final.
func (s *Store) try(ctx context.Context, key string, f func(in []byte) (out []byte, retry bool, err error)) (done bool, err error) {
	cur, _, err := s.get(ctx, key)
	if err != nil {
		return ctx.Err() != nil, err
	}
	var in []byte
	revision := int64(0) // of a missing key
	if cur != nil {
		in, revision = cur.Value, cur.ModRevision
	}
	out, retry, err := f(in)
	if err != nil || out == nil {
		return err == nil || !retry, err
	}
	client, err := s.conn.await(ctx)
	if err != nil {
		return true, err
	}
	resp, err := client.Txn(ctx).
		If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
		Then(clientv3.OpPut(key, string(out))).
		Commit()
	if err != nil {
		return ctx.Err() != nil, fmt.Errorf("put: %w", err)
	}
	if !resp.Succeeded {
		return false, kv.ErrConflict
	}
	return true, nil
}

// Watch implements kv.Store. After each interruption it reads the value again, so it also survives a server that lost
// its data and counts revisions from the start. The etcd client's own watch would wait for the old revision, possibly
// for hours.
func (s *Store) Watch(ctx context.Context, key string, f func(value []byte) bool) {
	var last *mvccpb.KeyValue // the last entry passed to f
	deliver := func(e *mvccpb.KeyValue) bool {
		if last != nil && last.ModRevision == e.ModRevision && bytes.Equal(last.Value, e.Value) {
			return true
		}
		last = e
		return f(e.Value)
	}
	for try := 0; ctx.Err() == nil; try++ {
		cur, revision, err := s.get(ctx, key)
		if err == nil {
			if cur != nil && !deliver(cur) {
				return
			}
			var more, began bool
			if more, began, err = s.follow(ctx, key, revision+1, deliver); !more {
				return
			}
			if began {
				try = 0
			}
		}
		if ctx.Err() != nil {
			return
		}
		s.log.Warn("etcd: watch interrupted, retrying", "key", key, "err", err)
		if clock.Sleep(ctx, backoff(try+1)) != nil {
			return
		}
	}
}

// follow passes events from a revision on until the stream breaks (more is true) or deliver returns false. began
// reports whether the server accepted the watch.
func (s *Store) follow(ctx context.Context, key string, revision int64, deliver func(*mvccpb.KeyValue) bool) (more, began bool, err error) {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx)) // cancel ends the stream
	defer cancel()
	client, err := s.conn.await(ctx)
	if err != nil {
		return true, false, err
	}
	anySize := grpc.MaxCallRecvMsgSize(math.MaxInt32) // like the etcd client
	stream, err := pb.NewWatchClient(client.ActiveConnection()).Watch(ctx, anySize)
	if err != nil {
		return true, false, err
	}
	create := &pb.WatchCreateRequest{Key: []byte(key), StartRevision: revision}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil && !errors.Is(err, io.EOF) {
		return true, false, err // after io.EOF, Recv returns the cause
	}
	for {
		resp, err := stream.Recv()
		if err != nil {
			return true, began, err
		}
		if resp.Canceled {
			return true, began, fmt.Errorf("the server ended the watch: %s (compacted at revision %d)", resp.CancelReason, resp.CompactRevision)
		}
		began = true
		if n := len(resp.Events); n > 0 { // the latest event is sufficient
			if e := resp.Events[n-1]; e.Type == mvccpb.PUT && !deliver(e.Kv) {
				return false, true, nil
			}
		}
	}
}

// List implements kv.Store.
func (s *Store) List(ctx context.Context, prefix string) ([]string, error) {
	resp, err := s.conn.get(ctx, prefix, clientv3.WithPrefix(), clientv3.WithKeysOnly(),
		clientv3.WithSort(clientv3.SortByKey, clientv3.SortAscend))
	if err != nil {
		return nil, fmt.Errorf("etcd: list %s: %w", prefix, err)
	}
	var keys []string
	for _, e := range resp.Kvs {
		keys = append(keys, string(e.Key))
	}
	return keys, nil
}

func backoff(try int) time.Duration { return kv.Backoff(try, 2*time.Second) }
