package spanlog

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/ringctl/ringctl/internal/cluster/ringapi"
)

func TestAGroupWithoutPermissionHidesOnlyItsOwnLag(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	fake.ControlKey(int16(kmsg.OffsetFetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		request, _ := r.(*kmsg.OffsetFetchRequest)
		response := kmsg.NewPtrOffsetFetchResponse()
		group := request.Groups[0].Group
		response.Version = request.Version
		response.Groups = []kmsg.OffsetFetchResponseGroup{{Group: group, ErrorCode: kerr.GroupAuthorizationFailed.Code}}
		return response, nil, !strings.HasSuffix(group, BuilderGroup)
	})
	c := open(t, strings.Join(fake.ListenAddrs(), ","))
	write(t, c, 0, "a", "one")
	got, err := c.Describe(t.Context(), func(int32) []ringapi.LogConsumer {
		return []ringapi.LogConsumer{{Group: BuilderGroup}, {Group: "live-store"}}
	}, "generator", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if all := got.Partitions[0].Consumers; all[0].Lag != 1 || all[0].LagUnknown || !all[1].LagUnknown {
		t.Errorf("got %+v, want a lag of 1 for the block-builders, and an unknown one for the live-store", all)
	}
}
