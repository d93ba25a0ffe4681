package demo

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// retention bounds the disk that the broker needs when a demo runs for days.
const retention = 15 * time.Minute

// broker is a Kafka cluster inside this process, with as many brokers as a safe topic needs. It accepts connections
// from this machine only.
type broker struct {
	cluster *kfake.Cluster
	stop    chan struct{}
	running sync.WaitGroup
}

func startBroker(dir string) (*broker, error) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.DataDir(filepath.Join(dir, "kafka")),
		kfake.BrokerConfigs(map[string]string{"log.retention.ms": fmt.Sprint(retention.Milliseconds())}))
	if err != nil {
		return nil, fmt.Errorf("start a Kafka broker: %w", err)
	}
	b := &broker{cluster: cluster, stop: make(chan struct{})}
	b.running.Go(func() {
		tick := time.NewTicker(retention / 15)
		defer tick.Stop()
		for {
			select {
			case <-b.stop:
				return
			case <-tick.C:
				cluster.ApplyRetention()
			}
		}
	})
	return b, nil
}

func (b *broker) address() string { return strings.Join(b.cluster.ListenAddrs(), ",") }

func (b *broker) close() {
	close(b.stop)
	b.running.Wait()
	b.cluster.Close()
}
