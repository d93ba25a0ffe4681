//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// packetHeaders is the bytes of IPv4 and of TCP with timestamps in each packet.
const packetHeaders = 52

// bytesByRemotePort returns the bytes in both directions of the open TCP connections of a process, as the kernel has
// counted them. They include the headers of all packets.
func (p *process) bytesByRemotePort() (_ map[int]int64, err error) {
	handle, err := unix.PidfdOpen(p.cmd.Process.Pid, 0)
	if err != nil {
		return nil, fmt.Errorf("open the process %s: %w", p.id, err)
	}
	defer func() { err = errors.Join(err, unix.Close(handle)) }()
	dir := fmt.Sprintf("/proc/%d/fd/", p.cmd.Process.Pid)
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	byPort := map[int]int64{}
	for _, f := range files {
		// Closing the copy of another kind of file could release a lock.
		if target, _ := os.Readlink(dir + f.Name()); !strings.HasPrefix(target, "socket:") {
			continue
		}
		number, _ := strconv.Atoi(f.Name()) // the names are numbers
		socket, err := unix.PidfdGetfd(handle, number, 0)
		if errors.Is(err, unix.EBADF) { // it has been closed meanwhile
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read a socket of %s: %w", p.id, err)
		}
		port, bytes := bytesOfSocket(socket)
		byPort[port] += bytes
		if err := unix.Close(socket); err != nil {
			return nil, err
		}
	}
	return byPort, nil
}

// bytesOfSocket returns zeros for anything but a TCP connection over IPv4.
func bytesOfSocket(socket int) (remotePort int, bytes int64) {
	name, _ := unix.Getpeername(socket) // a listener has none
	remote, connected := name.(*unix.SockaddrInet4)
	info, err := unix.GetsockoptTCPInfo(socket, unix.IPPROTO_TCP, unix.TCP_INFO)
	if !connected || err != nil {
		return 0, 0
	}
	packets := int64(info.Segs_out) + int64(info.Segs_in)
	return remote.Port, int64(info.Bytes_sent+info.Bytes_received) + packets*packetHeaders
}
