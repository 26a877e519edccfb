package courier

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"path"
	"strings"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"cadastre/internal/sftplogin"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxReceivedBytes limits how much a server may send in one connection, and so the memory for the
// listing of its directory. It is enough to list a hundred thousand files, or to acknowledge ten
// gigabytes.
const maxReceivedBytes = 64 << 20

// remoteDir is a recipient's directory on an SFTP server.
type remoteDir struct {
	client *sftp.Client
	dir    string
}

// dialSFTP logs in to a server that has one of the host keys. The connection ends with ctx.
func dialSFTP(ctx context.Context, address policy.EscrowAddress, hostKeys, keyFile string) (*remoteDir, error) {
	signer, err := ReadSSHKey(keyFile)
	if err != nil {
		return nil, failed(registry.ProblemOwnKey, err)
	}
	known, err := sftplogin.ParseHostKeys(hostKeys)
	if err != nil {
		return nil, failed(registry.ProblemHostKey, err)
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address.HostPort)
	if err != nil {
		return nil, failed(registry.ProblemConnect, err)
	}
	// the server has acknowledged all that matters, so an error is ignored
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	bounded := boundedConn{conn, io.LimitReader(conn, maxReceivedBytes)}
	client, err := sftplogin.Begin(bounded, address.HostPort, address.User, signer, known)
	if err != nil {
		return nil, failed(handshakeProblem(err), err)
	}
	return &remoteDir{client: client, dir: address.Dir}, nil
}

func handshakeProblem(err error) registry.DepositProblem {
	if _, is := errors.AsType[*sftplogin.HostKeyError](err); is {
		return registry.ProblemHostKey
	}
	if mismatch, is := errors.AsType[*ssh.AlgorithmNegotiationError](err); is && mismatch.What == "host key" {
		return registry.ProblemHostKey
	}
	if strings.Contains(err.Error(), "unable to authenticate") { // the library has no type for it
		return registry.ProblemLogin
	}
	return registry.ProblemConnect
}

// boundedConn reads through a limit.
type boundedConn struct {
	net.Conn
	limited io.Reader
}

func (c boundedConn) Read(p []byte) (int, error) { return c.limited.Read(p) }

func (r *remoteDir) path(name string) string               { return path.Join(r.dir, name) }
func (r *remoteDir) stat(name string) (fs.FileInfo, error) { return r.client.Stat(r.path(name)) }
func (r *remoteDir) remove(name string) error              { return r.client.Remove(r.path(name)) }
func (r *remoteDir) rename(from, to string) error {
	return r.client.Rename(r.path(from), r.path(to))
}

func (r *remoteDir) list(ctx context.Context) (names []string, _ error) {
	files, err := r.client.ReadDirContext(ctx, r.dir)
	for _, file := range files {
		names = append(names, file.Name())
	}
	return names, err
}

func (r *remoteDir) put(name string, content io.Reader) error {
	f, err := r.client.OpenFile(r.path(name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	if err != nil {
		return err
	}
	// concurrent writes avoid waiting for a distant server after each packet
	_, err = f.ReadFromWithConcurrency(content, 0)
	if _, canSync := r.client.HasExtension("fsync@openssh.com"); canSync && err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
