package peer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/ringctl/ringctl/engine/internal/node/peer/peerpb"
	"github.com/ringctl/ringctl/engine/internal/query"
)

func namesTheTwoWaysOn(err error) bool {
	text := fmt.Sprint(err)
	return strings.Contains(text, "upgrade all nodes to 0.7.0 first") && strings.Contains(text, "stop all nodes")
}

func TestANodeBeforeThePreviousReleaseIsRefused(t *testing.T) {
	for _, plain := range []bool{false, true} {
		c, s := newTestClient(t, Config{Compression: Compression{PlainIngesters: plain}}), new(site)
		for _, older := range []bool{true, false, true} { // at the same address
			s.start(t, c, older)
			_, queryErr := c.Query(t.Context(), s.addr, RoleIngester, &query.Request{Search: requests()["search"].Search})
			for call, err := range map[string]error{
				"check": c.CheckRelease(t.Context(), s.addr), "query": queryErr,
				"push": c.Push(t.Context(), s.addr, RoleIngester, "t", repetitive, time.Now(), nil),
			} {
				if (err != nil) != older || namesTheTwoWaysOn(err) != older {
					t.Errorf("%s, plain: %t: got %v, want a refusal: %t", call, plain, err, older)
				}
			}
		}
	}
}

func TestSilenceProvesNoRelease(t *testing.T) {
	c, s := newTestClient(t, Config{}), new(site)
	s.start(t, c, true)
	s.server.Stop()
	if err := c.CheckRelease(t.Context(), s.addr); err != nil {
		t.Errorf("got %v for a node that has stopped, want nil", err)
	}
}

// The previous release needs these fields to compare the same keys.
func TestReplicasAgreeOnKeysThatCoverTheContent(t *testing.T) {
	s := new(site)
	s.start(t, newTestClient(t, Config{}), false)
	cc, err := grpc.NewClient("passthrough:///"+s.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer cc.Close()
	caller := peerpb.NewReconcilerClient(cc)
	digest, err := caller.Digest(t.Context(), &peerpb.DigestRequest{Role: RoleIngester, ByContent: true})
	if !digest.GetByContent() || !digest.GetSurveys() {
		t.Errorf("got the digest %v and %v, want by_content and surveys", digest, err)
	}
	keys, err := caller.Keys(t.Context(), &peerpb.KeysRequest{Role: RoleIngester, ByContent: true})
	if !keys.GetByContent() {
		t.Errorf("got the keys %v and %v, want by_content", keys, err)
	}
	if _, err := caller.Keys(t.Context(), &peerpb.KeysRequest{Role: RoleIngester}); !namesTheTwoWaysOn(err) {
		t.Errorf("got %v for keys without the content, want a refusal", err)
	}
}
