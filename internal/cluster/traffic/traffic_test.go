package traffic

import (
	"net"
	"testing"
	"testing/synctest"
	"time"
)

type discarding struct{ net.Conn }

func (discarding) Write(p []byte) (int, error) { return len(p), nil }

func TestOnlyAWriteAfterAPauseCountsAnAcknowledgement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got int64
		conn := Watch(discarding{}, func(bytes int64) { got = bytes })
		for n, step := range []struct {
			pause time.Duration
			want  int64
		}{
			{0, 204},
			{time.Millisecond, 152},
			{30 * time.Millisecond, 152},
			{30 * time.Millisecond, 152},
			{time.Second, 204},
			{0, 152},
		} {
			<-time.After(step.pause)
			if _, err := conn.Write(make([]byte, 100)); err != nil {
				t.Fatal(err)
			}
			if got != step.want {
				t.Errorf("write %d, after a pause of %v: got %d bytes, want %d", n, step.pause, got, step.want)
			}
		}
	})
}
