package etcdkv

import (
	"context"
	"errors"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ringctl/ringctl/internal/support/slowlock"
)

// connection creates the etcd client at the first call. A client with a user logs in while it is created, so creating
// it in [Open] would keep a process from starting before etcd, as it may after a power cut.
type connection struct {
	conf clientv3.Config
	life context.Context // ends with close
	end  context.CancelFunc

	mu     slowlock.Mutex
	client *clientv3.Client // nil until a login has succeeded
}

func newConnection(conf clientv3.Config) *connection {
	life, end := context.WithCancel(context.Background())
	return &connection{conf: conf, life: life, end: end}
}

// await returns the client. It waits until a server has accepted or refused the login, or until ctx ends.
func (c *connection) await(ctx context.Context) (*clientv3.Client, error) {
	if err := c.mu.LockContext(ctx); err != nil {
		return nil, err
	}
	defer c.mu.Unlock()
	if err := c.life.Err(); err != nil {
		return nil, fmt.Errorf("the store is closed: %w", err)
	}
	if c.client != nil {
		return c.client, nil
	}
	// The client keeps the context of its login for as long as it lives, so ctx may end only the login.
	clientLife, abort := context.WithCancel(c.life)
	detach := context.AfterFunc(ctx, abort)
	conf := c.conf
	conf.Context = clientLife
	client, err := clientv3.New(conf)
	if isAborted := !detach(); isAborted {
		if err == nil {
			_ = client.Close() // it has served no call
		}
		err = ctx.Err()
	}
	if err != nil {
		abort()
		return nil, fmt.Errorf("connect: %w", err)
	}
	c.client = client
	return client, nil
}

func (c *connection) get(ctx context.Context, key string, opts ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	client, err := c.await(ctx)
	if err != nil {
		return nil, err
	}
	return client.Get(ctx, key, opts...)
}

// close ends a login that is under way, and closes the client.
func (c *connection) close() error {
	c.end()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client == nil {
		return nil
	}
	if err := c.client.Close(); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
