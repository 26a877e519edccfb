package sandbox

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/internal/pause"
	"cadastre/internal/places"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxSessions limits the connections to one test registry, and is enough to try out a
	// connection pool.
	maxSessions = 10
	// MaxHandshakes is the default of Config.Handshakes, for a node with ample memory.
	MaxHandshakes = 256
	// maxConnectionsOfClient keeps one unidentified client, or its network, from using up those
	// connections.
	maxConnectionsOfClient = 2 * maxSessions
	// The timeouts are the same as at the real EPP port.
	handshakeTimeout, idleTimeout, writeTimeout = 10 * time.Second, 10 * time.Minute, 15 * time.Second
	acceptPause                                 = 50 * time.Millisecond
)

// Listen opens the ports, and must be called before Run. The client's certificate, not the port,
// decides which test registry it reaches, so no port leads to another registrar's registry.
func (sup *Supervisor) Listen(ctx context.Context) error {
	for i := range sup.cfg.MaxRunning {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(sup.cfg.Host, strconv.Itoa(sup.cfg.FirstPort+i)))
		if err != nil {
			sup.Close()
			return err
		}
		sup.listeners = append(sup.listeners, listener)
	}
	return nil
}

// Close closes the ports.
func (sup *Supervisor) Close() {
	for _, listener := range sup.listeners {
		_ = listener.Close() // nothing to lose on a listener
	}
}

func (sup *Supervisor) accept(ctx context.Context, listener net.Listener, work *sync.WaitGroup) {
	for ctx.Err() == nil {
		raw, err := listener.Accept()
		if err != nil {
			_ = pause.For(ctx, acceptPause) // returns early when ctx ends
			continue
		}
		hangUp := func() { _ = raw.Close() } // nothing is left to send
		place := sup.connections.Enter(sourceAddr(raw), raw)
		if place == nil {
			hangUp()
			continue
		}
		work.Go(func() {
			defer place.Leave()
			defer hangUp()
			defer context.AfterFunc(ctx, hangUp)()
			handshake, cancel := context.WithTimeout(ctx, handshakeTimeout)
			conn, err := place.Handshake(handshake, raw, sup.cfg.TLS)
			cancel()
			if err != nil {
				return // the pool has noted it
			}
			if refused, isRefusal := errors.AsType[*registry.Error](sup.serve(ctx, conn, place)); isRefusal {
				_ = send(conn, farewell(refused.Reason)) // the client may have gone
			}
		})
	}
}

// PortStats returns the counters of the connections.
func (sup *Supervisor) PortStats() places.Stats { return sup.connections.Stats() }

func sourceAddr(conn net.Conn) netip.Addr {
	return conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
}

// serve passes frames between a client and its test registry.
func (sup *Supervisor) serve(ctx context.Context, conn *tls.Conn, place *places.Place) error {
	id, err := sup.admit(conn)
	if err != nil {
		return err
	}
	t := sup.of(id)
	defer t.sessions.Add(-1)
	if t.sessions.Add(1) > maxSessions {
		return refuse(registry.CodeOverloaded, "a test registry takes %d connections", maxSessions)
	}
	place.Hold()
	defer place.Release()
	req := &request{Session: sup.lastSession.Add(1)}
	defer sup.endSession(ctx, t, req.Session)
	for {
		answer, err := sup.call(ctx, id, req)
		if err != nil {
			return err
		}
		if answer.Passed != "" && sup.cfg.Passed != nil {
			sup.cfg.Passed(ctx, id, answer.Passed)
		}
		if err := errors.Join(send(conn, answer.Frame), conn.SetReadDeadline(time.Now().Add(idleTimeout))); err != nil || answer.Ends {
			return err
		}
		if req.Frame, err = eppxml.ReadFrame(conn, eppxml.MaxFrame); err != nil {
			return err
		}
		if _, err := sup.admit(conn); err != nil {
			return err
		}
	}
}

func (sup *Supervisor) endSession(ctx context.Context, t *instance, session uint64) {
	_ = t.use(ctx, func() (err error) { // the error is ignored: if the process fails, its sessions end with it
		if t.child != nil {
			_, err = sup.ask(t, &request{Session: session, Ends: true})
		}
		return err
	})
}

// admit returns the registrar of the client. It fails unless the real registry would let the client
// log in now.
func (sup *Supervisor) admit(conn *tls.Conn) (registry.RegistrarID, error) {
	name, fingerprint, err := sup.cfg.Identify(conn.ConnectionState())
	if err != nil {
		return "", err
	}
	id := registry.RegistrarID(name)
	source := sourceAddr(conn)
	return id, sup.cfg.State.View(func(tx *store.ReadTx) error {
		r, found := tx.Registrar(id)
		if !found || r.IsShutOut() || !r.HasCertificate(fingerprint) || !r.Admits(source) {
			return refuse(registry.CodeAuthentication, "the registry does not admit this certificate from this address")
		}
		return nil
	})
}

func send(conn *tls.Conn, frame []byte) error {
	return errors.Join(conn.SetWriteDeadline(time.Now().Add(writeTimeout)), eppxml.WriteFrame(conn, frame))
}

// farewell returns the response that tells a client why its connection is closed (RFC 5730 section
// 3).
func farewell(reason string) []byte {
	return eppxml.AppendResponse(nil, &eppxml.Response{SvTRID: "test", Results: []eppxml.Result{{
		Code: 2500, Msg: "Command failed; server closing connection",
		ExtValues: []eppxml.ExtValue{{Value: eppxml.Value{NS: eppxml.NSEPP, Name: "command"}, Reason: reason}},
	}}})
}
