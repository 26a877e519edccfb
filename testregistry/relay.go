package testregistry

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
	// maxSessions is enough to try a pool of connections; maxHandshakes is the room for clients that are not known yet.
	maxSessions, maxHandshakes = 10, 256
	// maxConnectionsOfClient keeps one stranger, or the network around it, from taking that room.
	maxConnectionsOfClient = 2 * maxSessions
	// These are as at the real EPP port.
	handshakeTimeout, idleTimeout, writeTimeout = 10 * time.Second, 10 * time.Minute, 15 * time.Second
	acceptPause                                 = 50 * time.Millisecond
)

// Listen opens the ports, before Run. The certificate says whose registry a client reaches, so no port leads to another's.
func (k *Keeper) Listen(ctx context.Context) error {
	for i := range k.cfg.Most {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(k.cfg.Host, strconv.Itoa(k.cfg.FirstPort+i)))
		if err != nil {
			k.Close()
			return err
		}
		k.listeners = append(k.listeners, listener)
	}
	return nil
}

// Close closes the ports.
func (k *Keeper) Close() {
	for _, listener := range k.listeners {
		_ = listener.Close() // nothing to lose on a listener
	}
}

func (k *Keeper) accept(ctx context.Context, listener net.Listener, work *sync.WaitGroup) {
	for ctx.Err() == nil {
		raw, err := listener.Accept()
		if err != nil {
			_ = pause.For(ctx, acceptPause) // cut short at the end
			continue
		}
		hangUp := func() { _ = raw.Close() } // all was said
		leave, hasRoom := k.enter(sourceOf(raw))
		if !hasRoom {
			hangUp()
			continue
		}
		work.Go(func() {
			defer leave()
			defer hangUp()
			defer context.AfterFunc(ctx, hangUp)()
			conn := tls.Server(raw, k.cfg.TLS)
			if refused, isRefusal := errors.AsType[*registry.Error](k.serve(ctx, conn)); isRefusal {
				_ = send(conn, farewell(refused.Reason)) // the client may have gone
			}
		})
	}
}

// enter takes a place for a connection, unless all are taken or the client has its share.
func (k *Keeper) enter(client netip.Addr) (leave func(), hasRoom bool) {
	if !k.shares.Enter(client) {
		return nil, false
	}
	select {
	case k.connections <- struct{}{}:
		return func() { <-k.connections; k.shares.Leave(client) }, true
	default:
		k.shares.Leave(client)
		return nil, false
	}
}

func sourceOf(conn net.Conn) netip.Addr {
	return conn.RemoteAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
}

// serve passes frames between a client and its test registry.
func (k *Keeper) serve(ctx context.Context, conn *tls.Conn) error {
	if err := errors.Join(conn.SetDeadline(time.Now().Add(handshakeTimeout)), conn.HandshakeContext(ctx)); err != nil {
		return err
	}
	id, err := k.admit(conn)
	if err != nil {
		return err
	}
	t := k.of(id)
	defer t.sessions.Add(-1)
	if t.sessions.Add(1) > maxSessions {
		return refuse(registry.CodeOverloaded, "a test registry takes %d connections", maxSessions)
	}
	asked := &request{Session: k.lastSession.Add(1)}
	defer k.endSession(ctx, t, asked.Session)
	for {
		answer, err := k.call(ctx, id, asked)
		if err != nil {
			return err
		}
		if err := errors.Join(send(conn, answer.Frame), conn.SetReadDeadline(time.Now().Add(idleTimeout))); err != nil || answer.Ends {
			return err
		}
		if asked.Frame, err = eppxml.ReadFrame(conn, eppxml.MaxFrame); err != nil {
			return err
		}
		if _, err := k.admit(conn); err != nil {
			return err
		}
	}
}

func (k *Keeper) endSession(ctx context.Context, t *kept, session uint64) {
	_ = t.use(ctx, func() (err error) { // a process that fails takes its sessions along
		if t.child != nil {
			_, err = k.ask(t, &request{Session: session, Ends: true})
		}
		return err
	})
}

// admit returns the registrar of a client whom the real registry would let log in now.
func (k *Keeper) admit(conn *tls.Conn) (registry.RegistrarID, error) {
	name, fingerprint, err := k.cfg.Identify(conn.ConnectionState())
	if err != nil {
		return "", err
	}
	id, source := registry.RegistrarID(name), sourceOf(conn)
	return id, k.cfg.State.View(func(tx *store.ReadTx) error {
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
