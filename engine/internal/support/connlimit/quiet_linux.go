package connlimit

import (
	"time"

	"golang.org/x/sys/unix"
)

// sinceData returns the time since a TCP connection carried data in either direction.
func sinceData(fd uintptr) time.Duration {
	info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return 0
	}
	return time.Duration(min(info.Last_data_recv, info.Last_data_sent)) * time.Millisecond
}
