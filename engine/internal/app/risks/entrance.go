package risks

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

// Receiver counts the exports that arrive.
type Receiver interface{ Arrivals() *ringapi.Arrivals }

// Distributor counts the tenants that limits refuse.
type Distributor interface{ Admission() *ringapi.Admission }

// ExportEntrance exports the counts from which ringctl decides that writes are refused, so that the alerts can apply
// the same rules to the same facts.
func ExportEntrance(r Receiver, d Distributor, reg prometheus.Registerer) {
	gauge := func(name, help string, value func() int) {
		reg.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help},
			func() float64 { return float64(value()) }))
	}
	arrivals := func() *ringapi.Arrivals { return cmp.Or(r.Arrivals(), new(ringapi.Arrivals)) }
	admission := func() *ringapi.Admission { return cmp.Or(d.Admission(), new(ringapi.Admission)) }
	gauge("tempod_receiver_latest_exports", "Exports that have arrived in the last 30 seconds.",
		func() int { return arrivals().Total })
	gauge("tempod_receiver_latest_refused_exports", "Exports of the last 30 seconds that were refused, other than by "+
		"a tenant limit or a failed replica. 0 if the refusals are only occasional.",
		func() int { return arrivals().Refused })
	gauge("tempod_distributor_sending_tenants", "Tenants that have sent spans in the last 30 seconds.",
		func() int { return admission().Tenants })
	gauge("tempod_distributor_blocked_tenants", "Sending tenants of which at least 90 % of the spans are refused.",
		func() int { return admission().Blocked })
}
