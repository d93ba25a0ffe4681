package viewmodel

import (
	"github.com/ringctl/ringctl/client"
	"github.com/ringctl/ringctl/client/model"
)

// Details are facts that are read only while a screen shows them. The zero value has read nothing.
type Details struct {
	// Outlooks has the next steps of partitions, and their Kafka lag.
	Outlooks *client.Outlooks
	// TooLarge is true if the next steps were not checked, because the views of all nodes are too large to poll.
	TooLarge bool
	// Replicas are the states of tempod's ingesters and live-stores.
	Replicas []client.ReplicaStatus
}

// Replica returns the state of an instance's recent spans; the zero value if it has not been read.
func (d *Details) Replica(r *model.Ring, in *model.Instance) client.ReplicaStatus {
	for _, status := range d.Replicas {
		if p := in.Process(); p != nil && p.URL == status.Server && status.Component == r.Name {
			return status
		}
	}
	return client.ReplicaStatus{}
}
