package node

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"cadastre/internal/smallfile"
)

// certificateFiles is the certificate of a service that has one beside the node's. Renewed files are used by the next
// handshake.
type certificateFiles struct {
	service, cert, key string
	logger             *slog.Logger

	mu     sync.Mutex
	stamps [2]time.Time // of what was looked at last
	loaded *tls.Certificate
	// isStale says that the files have changed and cannot be used.
	isStale bool
}

// ownCertificate returns what gives the certificate of a service, nil where cert is "".
func (n *node) ownCertificate(service, cert, key string) (func(*tls.ClientHelloInfo) (*tls.Certificate, error), error) {
	if cert == "" {
		return nil, nil
	}
	files := &certificateFiles{service: service, cert: cert, key: key, logger: n.logger}
	if _, err := files.get(nil); err != nil {
		return nil, fmt.Errorf(`%s (keys "%s.tls_cert" and "%s.tls_key"): %w`, service, service, service, err)
	}
	n.certificates = append(n.certificates, files)
	return files.get, nil
}

func (f *certificateFiles) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var stamps [2]time.Time
	for i, path := range []string{f.cert, f.key} {
		if info, err := os.Stat(path); err == nil {
			stamps[i] = info.ModTime()
		}
	}
	if f.loaded != nil && stamps == f.stamps {
		return f.loaded, nil
	}
	pair, err := smallfile.ReadKeyPair(f.cert, f.key)
	if err != nil && f.loaded == nil {
		return nil, fmt.Errorf("load the certificate: %w", err)
	}
	f.stamps, f.isStale = stamps, err != nil
	if f.isStale { // half-written files, or wrong ones
		f.logger.Warn("the renewed certificate cannot be used; the old one serves on until the next start", "service", f.service, "file", f.cert, "error", err)
		return f.loaded, nil
	}
	f.loaded = &pair
	return f.loaded, nil
}

// validFrom returns the start of the certificate that serves.
func (f *certificateFiles) validFrom() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.loaded.Leaf.NotBefore
}

// state returns when the certificate that serves expires, and whether the files hold another one that cannot be used.
func (f *certificateFiles) state() (expires time.Time, isStale bool) {
	_, _ = f.get(nil) // looks at the files; once there is a certificate, this does not fail
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.loaded.Leaf.NotAfter, f.isStale
}
