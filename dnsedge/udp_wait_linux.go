package dnsedge

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// udpSocket is a socket that is watched only while its worker waits. Go's poller watches its sockets
// all the time, for reading and writing, and the kernel then takes locks to tell it of each datagram
// that comes or has left. So the poller has an epoll instance instead, to which the socket is added
// when its queue is empty. To block in recvmmsg would keep a processor from the node's other goroutines.
type udpSocket struct {
	// file is in blocking mode, which keeps it out of the poller: each call on it needs MSG_DONTWAIT.
	file, epoll   *os.File
	raw, rawEpoll syscall.RawConn

	// Arguments and results of the callbacks, which are made once so that no call allocates.
	try       func(fd uintptr) (isDone bool)
	fd        uintptr
	isWatched bool
	err       error
	readFn    func(fd uintptr)
	waitFn    func(epoll uintptr) bool
}

// newUDPSocket takes over the socket of a connection, which it closes.
func newUDPSocket(conn *net.UDPConn) (*udpSocket, error) {
	defer func() { _ = conn.Close() }() // the socket stays open as its duplicate
	raw, err := conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	var fd int
	if failed := raw.Control(func(own uintptr) { fd, err = unix.FcntlInt(own, unix.F_DUPFD_CLOEXEC, 0) }); failed != nil || err != nil {
		return nil, fmt.Errorf("duplicate the socket: %w", errors.Join(failed, err))
	}
	s := new(udpSocket)
	s.readFn, s.waitFn = s.readOn, s.wait
	if s.file, s.raw, err = fileOf(fd, false); err != nil {
		return nil, err
	}
	if fd, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err == nil {
		s.epoll, s.rawEpoll, err = fileOf(fd, true)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("make an epoll instance: %w", err), s.file.Close())
	}
	return s, nil
}

// fileOf takes over a descriptor.
func fileOf(fd int, isPolled bool) (*os.File, syscall.RawConn, error) {
	if err := unix.SetNonblock(fd, isPolled); err != nil {
		return nil, nil, errors.Join(err, unix.Close(fd))
	}
	file := os.NewFile(uintptr(fd), "dns")
	raw, err := file.SyscallConn()
	return file, raw, err
}

// Close closes the socket.
func (s *udpSocket) Close() error { return errors.Join(s.epoll.Close(), s.file.Close()) }

// interrupt ends the present read and fails all later ones.
func (s *udpSocket) interrupt() { _ = s.epoll.Close() } // which cannot lose anything

// read calls try, and again whenever the socket may be readable, until it returns true.
func (s *udpSocket) read(try func(fd uintptr) bool) error {
	s.try, s.err = try, nil
	if err := s.raw.Control(s.readFn); err != nil {
		return err
	}
	return s.err
}

func (s *udpSocket) readOn(fd uintptr) {
	s.fd = fd
	if err := s.rawEpoll.Read(s.waitFn); err != nil {
		s.err = err
	}
}

// wait is called by the poller, and returns false to wait. A datagram that comes between the try and
// the adding is not missed: the kernel reports a socket that is readable when it is added.
func (s *udpSocket) wait(epoll uintptr) bool {
	isDone := s.try(s.fd)
	if isDone == s.isWatched {
		s.watch(epoll, !isDone)
	}
	return isDone || s.err != nil
}

func (s *udpSocket) watch(epoll uintptr, isWanted bool) {
	op := unix.EPOLL_CTL_DEL
	if isWanted {
		op = unix.EPOLL_CTL_ADD
	}
	if err := unix.EpollCtl(int(epoll), op, int(s.fd), &unix.EpollEvent{Events: unix.EPOLLIN}); err != nil {
		s.err = fmt.Errorf("watch the socket: %w", err)
		return
	}
	s.isWatched = isWanted
}
