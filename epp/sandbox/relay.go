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
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxSessions is enough to try a pool of connections; maxHandshakes is the room for clients
	// that are not known yet.
	maxSessions, maxHandshakes = 10, 256
	// maxConnectionsOfClient keeps one stranger, or the network around it, from taking that room.
	maxConnectionsOfClient = 2 * maxSessions
	// These are as at the real EPP port.
	handshakeTimeout, idleTimeout, writeTimeout = 10 * time.Second, 10 * time.Minute, 15 * time.Second
	acceptPause                                 = 50 * time.Millisecond
)

// Listen opens the ports, before Run. The certificate says whose registry a client reaches, so no
// port leads to another's.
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
			_ = pause.For(ctx, acceptPause) // cut short at the end
			continue
		}
		hangUp := func() { _ = raw.Close() } // all was said
		leave, hasCapacity := sup.enter(sourceAddr(raw))
		if !hasCapacity {
			hangUp()
			continue
		}
		work.Go(func() {
			defer leave()
			defer hangUp()
			defer context.AfterFunc(ctx, hangUp)()
			conn := tls.Server(raw, sup.cfg.TLS)
			if refused, isRefusal := errors.AsType[*registry.Error](sup.serve(ctx, conn)); isRefusal {
				_ = send(conn, farewell(refused.Reason)) // the client may have gone
			}
		})
	}
}

// enter takes a place for a connection, unless all are taken or the client has its share.
func (sup *Supervisor) enter(client netip.Addr) (leave func(), hasCapacity bool) {
	if !sup.shares.Enter(client) {
		return nil, false
	}
	select {
	case sup.connections <- struct{}{}:
		return func() { <-sup.connections; sup.shares.Leave(client) }, true
	default:
		sup.shares.Leave(client)
		return nil, false
	}
}

func sourceAddr(conn net.Conn) netip.Addr {
	return conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
}

// serve passes frames between a client and its test registry.
func (sup *Supervisor) serve(ctx context.Context, conn *tls.Conn) error {
	if err := errors.Join(conn.SetDeadline(time.Now().Add(handshakeTimeout)), conn.HandshakeContext(ctx)); err != nil {
		return err
	}
	id, err := sup.admit(conn)
	if err != nil {
		return err
	}
	t := sup.of(id)
	defer t.sessions.Add(-1)
	if t.sessions.Add(1) > maxSessions {
		return refuse(registry.CodeOverloaded, "a test registry takes %d connections", maxSessions)
	}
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
	_ = t.use(ctx, func() (err error) { // a process that fails takes its sessions along
		if t.child != nil {
			_, err = sup.ask(t, &request{Session: session, Ends: true})
		}
		return err
	})
}

// admit returns the registrar of a client whom the real registry would let log in now.
func (sup *Supervisor) admit(conn *tls.Conn) (registry.RegistrarID, error) {
	name, fingerprint, err := sup.cfg.Identify(conn.ConnectionState())
	if err != nil {
		return "", err
	}
	id := registry.RegistrarID(name)
	source := sourceAddr(conn)
	return id, sup.cfg.State.View(func(tx *store.ReadTx) error {
		r, found := tx.Registrar(id)
		if !found || r.State == registry.RegistrarDisabled || !r.HasCertificate(fingerprint) || !r.Admits(source) {
			return refuse(registry.CodeAuthentication, "the registry does not admit this certificate from this address")
		}
		return nil
	})
}

func send(conn *tls.Conn, frame []byte) error {
	return errors.Join(conn.SetWriteDeadline(time.Now().Add(writeTimeout)), eppxml.WriteFrame(conn, frame))
}

// farewell tells a client why it is sent away (RFC 5730 section 3).
func farewell(reason string) []byte {
	return eppxml.AppendResponse(nil, &eppxml.Response{SvTRID: "test", Results: []eppxml.Result{{
		Code: 2500, Msg: "Command failed; server closing connection",
		ExtValues: []eppxml.ExtValue{{Value: eppxml.Value{NS: eppxml.NSEPP, Name: "command"}, Reason: reason}},
	}}})
}
