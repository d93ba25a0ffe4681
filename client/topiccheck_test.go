package client

import (
	"strings"
	"testing"

	"github.com/ringctl/ringctl/client/model"
)

func TestNoWritesMoveToAPartitionThatKafkaLacks(t *testing.T) {
	ring := &model.PartitionRing{Partitions: []model.Partition{{ID: 0, State: "ACTIVE"}, {ID: 1, State: "ACTIVE"},
		{ID: 2, State: "INACTIVE"}, {ID: 3, State: "PENDING"}}}
	for _, tc := range []struct {
		action     Action
		partition  int32
		unwritable []int32
		want       string
	}{
		{Deactivate, 0, []int32{1, 2}, "to partition 1 and fail"},
		{Activate, 2, []int32{2}, "to partition 2 and fail"},
		{Deactivate, 1, []int32{1}, ""},
		{Deactivate, 0, []int32{2, 3}, ""},
		{Deactivate, 3, []int32{1}, ""},
		{Activate, 2, []int32{1}, ""},
	} {
		passed := []Check{{Name: "active", Level: Pass}}
		got := withTopicCheck(passed, ring, PartitionRequest{Action: tc.action, Partition: tc.partition}, tc.unwritable)
		isRefused := got[0].Level == Refuse
		if len(got) != 1 || isRefused != (tc.want != "") || !strings.Contains(got[0].Text, tc.want) {
			t.Errorf("%+v: got %+v", tc, got)
		}
	}
}
