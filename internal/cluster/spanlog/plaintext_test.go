package spanlog

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
)

func TestABrokerOnLoopbackCannotSendThePasswordElsewhere(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Address = "127.0.0.1:9092"
	cfg.SASLUsername = "tempod"
	cfg.SASLPassword = "secret"
	for _, isAllowed := range []bool{false, true} {
		cfg.AllowPlainText = isAllowed
		options, err := cfg.ClientOptions()
		must(t, err)
		client, err := kgo.NewClient(options...) // it connects only for a request
		must(t, err)
		login := client.OptValue(kgo.SASL).([]sasl.Mechanism)[0]
		client.Close()
		_, _, err = login.Authenticate(t.Context(), "broker.invalid:9092")
		if isRefused := err != nil; isRefused == isAllowed {
			t.Errorf("with plain text allowed: %t, got %v", isAllowed, err)
		}
	}
}
