package identity

import (
	"crypto/ecdsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/smallfile"
)

// reloadCheckInterval bounds how often handshakes look at the files: a renewed certificate
// is in use a second later, and a flood of handshakes costs no flood of stat calls.
const reloadCheckInterval = time.Second

// Paths says where the PEM files of a certificate holder are.
type Paths struct {
	CA          string
	Certificate string
	Key         string
}

// Credentials are a holder's certificate, key and CA. They follow the files: renewed ones
// are used by the next handshake, without a restart. While the files on disk are unusable
// the last good ones stay in use and the log says so.
type Credentials struct {
	paths    Paths
	log      *slog.Logger
	identity Identity // fixed for life; renewed files must carry the same
	// renewing lets one renewal at a time write the files.
	renewing sync.Mutex

	mu        sync.Mutex
	current   *material
	checkedAt time.Time
	stamp     [3]fileStamp
	// trusted, if not nil, is what the cluster says, in the place of the CA file.
	trusted *trustSet

	// checkNode, if set, can refuse the valid certificate of a node.
	checkNode atomic.Pointer[func(*x509.Certificate) error]

	seen seenClients
}

// trustSet is a set of authorities; immutable.
type trustSet struct {
	pool        *x509.CertPool
	authorities []*x509.Certificate
}

// Trust sets the authorities that count in the place of those in the CA file; none lets the
// file count again. Each must be an authority of this cluster.
func (c *Credentials) Trust(authorities [][]byte) error {
	var set *trustSet
	for _, der := range authorities {
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			return fmt.Errorf("trust a CA: %w", err)
		}
		if id, err := AuthorityClusterID(cert); err != nil || id != c.ClusterID() {
			return errors.Join(fmt.Errorf("trust a CA: %q is not one of cluster %s", cert.Subject.CommonName, c.ClusterID()), err)
		}
		if set == nil {
			set = &trustSet{pool: x509.NewCertPool()}
		}
		set.pool.AddCert(cert)
		set.authorities = append(set.authorities, cert)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trusted = set
	return nil
}

// roots returns the authorities that count now.
func (c *Credentials) roots() *x509.CertPool {
	m := c.material()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.trusted != nil {
		return c.trusted.pool
	}
	return m.roots
}

// Authorities returns them as certificates, and the one that our own certificate is from,
// nil if none of them.
func (c *Credentials) Authorities() (trusted []*x509.Certificate, issuer *x509.Certificate) {
	m := c.material()
	c.mu.Lock()
	defer c.mu.Unlock()
	trusted = m.authorities
	if c.trusted != nil {
		trusted = c.trusted.authorities
	}
	for _, ca := range append(append([]*x509.Certificate{}, trusted...), m.authorities...) {
		if m.certificate.Leaf.CheckSignatureFrom(ca) == nil {
			return trusted, ca
		}
	}
	return trusted, nil
}

// IssuedBy says whether the certificate in use was signed by the authority.
func (c *Credentials) IssuedBy(ca *x509.Certificate) bool {
	return c.Certificate().CheckSignatureFrom(ca) == nil
}

// material is one consistent reading of the files; immutable.
type material struct {
	certificate   tls.Certificate
	browserSeries []*tls.Certificate
	roots         *x509.CertPool
	authorities   []*x509.Certificate
}

type fileStamp struct {
	modified  time.Time
	sizeBytes int64
}

// LoadCredentials reads the files and checks that they belong together.
func LoadCredentials(paths Paths, log *slog.Logger) (*Credentials, error) {
	c := &Credentials{paths: paths, log: log}
	if err := finishReplace(paths); err != nil {
		return nil, fmt.Errorf("finish the replacement of the certificate %s: %w", paths.Certificate, err)
	}
	stamp, err := c.stat()
	if err != nil {
		return nil, fmt.Errorf("load certificate: %w", err)
	}
	m, id, err := c.read()
	if err != nil {
		return nil, fmt.Errorf("load certificate: %w", err)
	}
	c.current, c.identity, c.stamp, c.checkedAt = m, id, stamp, time.Now()
	return c, nil
}

// Identity returns whose credentials these are.
func (c *Credentials) Identity() Identity { return c.identity }

// ClusterID returns the id of the cluster that they are for.
func (c *Credentials) ClusterID() string { return c.identity.ClusterID }

// Certificate returns the leaf certificate now in use.
func (c *Credentials) Certificate() *x509.Certificate { return c.material().certificate.Leaf }

// Expired says since when the own certificate is of no use, "" if it is: others close the connections of its holder without a word.
func (c *Credentials) Expired(now time.Time) string {
	end := c.Certificate().NotAfter
	if !now.After(end) {
		return ""
	}
	return fmt.Sprintf("the certificate of this node expired at %s: issue a new one (cadastre ca node)", end.UTC().Format(time.RFC3339))
}

// material returns the newest usable reading of the files.
func (c *Credentials) material() *material {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if c.paths == (Paths{}) || now.Sub(c.checkedAt) < reloadCheckInterval {
		return c.current
	}
	c.checkedAt = now
	stamp, err := c.stat()
	if err == nil && stamp == c.stamp {
		return c.current
	}
	if err == nil {
		err = c.reload(stamp)
	}
	if err != nil {
		c.log.Warn("cannot use the certificate files on disk; the loaded ones stay in use",
			"certificate", c.paths.Certificate, "error", err)
	}
	return c.current
}

// reload runs under mu.
func (c *Credentials) reload(stamp [3]fileStamp) error {
	m, id, err := c.read()
	if err != nil {
		return err
	}
	if id != c.identity {
		return fmt.Errorf("the new certificate is of %s, this process is %s", id, c.identity)
	}
	c.current, c.stamp = m, stamp
	c.log.Info("certificate reloaded", "identity", id.String(), "not_after", m.certificate.Leaf.NotAfter)
	return nil
}

func (c *Credentials) stat() ([3]fileStamp, error) {
	var stamp [3]fileStamp
	for i, path := range []string{c.paths.CA, c.paths.Certificate, c.paths.Key} {
		info, err := os.Stat(path)
		if err != nil {
			return stamp, err
		}
		stamp[i] = fileStamp{info.ModTime(), info.Size()}
	}
	return stamp, nil
}

func (c *Credentials) read() (*material, Identity, error) {
	caPEM, err := smallfile.Read(c.paths.CA)
	if err != nil {
		return nil, Identity{}, err
	}
	authorities, err := decodeCertificates(caPEM)
	if err != nil {
		return nil, Identity{}, fmt.Errorf("read %s: %w", c.paths.CA, err)
	}
	m := &material{roots: x509.NewCertPool(), authorities: authorities}
	for _, ca := range authorities {
		m.roots.AddCert(ca)
	}
	m.certificate, err = smallfile.ReadKeyPair(c.paths.Certificate, c.paths.Key)
	if err != nil {
		return nil, Identity{}, fmt.Errorf("read %s and %s: %w", c.paths.Certificate, c.paths.Key, err)
	}
	m.separateBrowserSeries()
	id, err := ParseIdentity(m.certificate.Leaf)
	if err != nil {
		return nil, Identity{}, fmt.Errorf("read %s: %w", c.paths.Certificate, err)
	}
	for _, ca := range authorities {
		caCluster, err := AuthorityClusterID(ca)
		if err != nil {
			return nil, Identity{}, fmt.Errorf("read %s: %w", c.paths.CA, err)
		}
		// Nobody else asks whether an authority has signed itself: it tells damage.
		if err := ca.CheckSignatureFrom(ca); err != nil {
			return nil, Identity{}, fmt.Errorf("read %s: the CA's own signature is wrong: %w", c.paths.CA, err)
		}
		if caCluster != id.ClusterID {
			return nil, Identity{}, fmt.Errorf("%s is the CA of cluster %s, but %s is of cluster %s",
				c.paths.CA, caCluster, c.paths.Certificate, id.ClusterID)
		}
	}
	_, err = m.certificate.Leaf.Verify(x509.VerifyOptions{
		Roots: m.roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		// Expiry is for the other side to judge: an expired node must still start and say so.
		CurrentTime: m.certificate.Leaf.NotBefore,
	})
	if err != nil {
		return nil, Identity{}, fmt.Errorf("%s is not from the CA in %s: %w", c.paths.Certificate, c.paths.CA, err)
	}
	return m, id, nil
}

// Replace writes a new certificate and key, and the authorities, over the files and uses
// them from the next handshake on. They must belong together and to the same holder.
func (c *Credentials) Replace(authoritiesPEM, certificatePEM []byte, key *ecdsa.PrivateKey) error {
	keyPEM, err := encodeKey(key)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(certificatePEM, keyPEM)
	if err != nil {
		return fmt.Errorf("the certificate does not fit the key: %w", err)
	}
	id, err := ParseIdentity(pair.Leaf)
	if err != nil {
		return err
	}
	if id != c.identity {
		return fmt.Errorf("the certificate is of %s, this is %s", id, c.identity)
	}
	authorities, err := decodeCertificates(authoritiesPEM)
	if err != nil {
		return fmt.Errorf("read the authorities: %w", err)
	}
	issued := false
	for _, ca := range authorities {
		if id, err := AuthorityClusterID(ca); err != nil || id != c.identity.ClusterID {
			return fmt.Errorf("%q is not a CA of cluster %s", ca.Subject.CommonName, c.identity.ClusterID)
		}
		issued = issued || pair.Leaf.CheckSignatureFrom(ca) == nil
	}
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: c.roots(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	if err != nil || !issued {
		return errors.Join(errors.New("the certificate is from no CA that this node trusts"), err)
	}
	if err := replaceFiles(c.paths, authoritiesPEM, certificatePEM, keyPEM, nil); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	stamp, err := c.stat()
	if err != nil {
		return err
	}
	return c.reload(stamp)
}

// TrustedAuthorities returns how many certificate authorities this holder trusts now: more
// than one while they are being replaced.
func (c *Credentials) TrustedAuthorities() int {
	trusted, _ := c.Authorities()
	return len(trusted)
}
