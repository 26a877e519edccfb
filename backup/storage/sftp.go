package storage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"strings"
	"sync/atomic"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"cadastre/internal/sftplogin"
)

// maxAnswerBytes bounds what a server may say about one directory or file, and so the memory for it.
const maxAnswerBytes = 64 << 20

func (c Config) sshKeys() (own ssh.Signer, host []ssh.PublicKey, err error) {
	if own, err = sftplogin.ParseKey(c.Login); err != nil {
		return nil, nil, fmt.Errorf("the login for SFTP must be a private key, as ssh-keygen -N '' makes them: %w", err)
	}
	host, err = sftplogin.ParseHostKeys(c.HostKey)
	return own, host, err
}

func (c Config) openSFTP(ctx context.Context, address *url.URL) (Storage, error) {
	own, hostKeys, err := c.sshKeys()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	hostPort := net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), "22"))
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", hostPort)
	if err != nil {
		return nil, err
	}
	remote := &remoteFiles{conn: &countedConn{Conn: conn}}
	defer context.AfterFunc(ctx, remote.hangUp)()
	if remote.Client, err = sftplogin.Begin(remote.conn, hostPort, address.User.Username(), own, hostKeys); err != nil {
		remote.hangUp()
		return nil, errors.Join(err, ctx.Err())
	}
	root := address.Path
	if below, isInHome := strings.CutPrefix(root, "/~/"); isInHome {
		root = "./" + below
	}
	return openTree(ctx, remote, root)
}

// countedConn fails once it has received maxAnswerBytes since its count was reset.
type countedConn struct {
	net.Conn
	received atomic.Int64
}

func (c *countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.received.Add(int64(n)) > maxAnswerBytes {
		return 0, errors.New("the server's answer is too long")
	}
	return n, err
}

// remoteFiles is the file system of an SFTP server.
type remoteFiles struct {
	*sftp.Client
	conn *countedConn
}

func (r *remoteFiles) hangUp() { _ = r.conn.Close() } // what matters was acknowledged

func (r *remoteFiles) ReadDir(name string) ([]fs.FileInfo, error) {
	r.conn.received.Store(0)
	return r.Client.ReadDir(name)
}

func (r *remoteFiles) open(name string) (io.ReadCloser, error) {
	r.conn.received.Store(0)
	return r.Open(name)
}

func (r *remoteFiles) write(name string, content []byte) error {
	r.conn.received.Store(0)
	file, err := r.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	if err != nil {
		return err
	}
	_, err = file.ReadFromWithConcurrency(bytes.NewReader(content), 0)
	if _, canSync := r.HasExtension("fsync@openssh.com"); canSync && err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}

func (r *remoteFiles) replace(from, to string) error {
	if _, canReplace := r.HasExtension("posix-rename@openssh.com"); canReplace {
		return r.PosixRename(from, to)
	}
	_ = r.Remove(to) // The target exists only if an earlier upload was not acknowledged.
	return r.Rename(from, to)
}
