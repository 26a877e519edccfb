//go:build cgo

package keystore

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/miekg/dns"
	"github.com/miekg/pkcs11"

	"cadastre/registry"
)

const (
	// maxListedKeys bounds how many private keys of a token are looked at. They may belong to other
	// programs.
	maxListedKeys = 100_000
	// listPage is how many keys are requested from the token at a time.
	listPage = 64
	// labelTime is the layout of the time in a label. It is short, because modules limit the length
	// of labels.
	labelTime = "20060102T1504Z"
)

// label returns the CKA_LABEL of a new key. The label has the zone and the key's id, which is all
// that releases up to 0.2.0 wrote. Then come the role and the time, as in a note, and a mark of the
// cluster, because other clusters may use the same token.
func (t *Token) label(k *registry.ZoneKey) string {
	return fmt.Sprintf("cadastre %s %s %s %s %s", k.TLD, k.ID, k.Role, time.Now().UTC().Format(labelTime), t.clusterMark())
}

func (t *Token) clusterMark() string { return fmt.Sprintf("c%.8s", t.cfg.ClusterID) }

// parseLabel is the reverse of label. isOurs is false for the key of another program or cluster.
func (t *Token) parseLabel(label string) (k registry.ZoneKey, isOurs bool) {
	words := strings.Fields(label)
	if len(words) < 3 || words[0] != "cadastre" || (len(words) > 3 && (len(words) != 6 || words[5] != t.clusterMark())) {
		return k, false
	}
	k.TLD, k.ID = registry.DomainName(words[1]), words[2]
	if len(words) > 3 {
		k.Role = parseRole(words[3])
		k.CreatedAt, _ = time.Parse(labelTime, words[4]) // the zero time stands for an unknown one
	}
	_, err := hex.DecodeString(k.ID)
	return k, err == nil
}

// unknown returns this cluster's keys in the token whose ids are not known.
func (t *Token) unknown(isKnown func(tld registry.DomainName, id string) bool) ([]Found, error) {
	labels, err := t.labels()
	if err != nil {
		return nil, err
	}
	var found []Found
	for _, label := range labels {
		if k, isOurs := t.parseLabel(label); isOurs && !isKnown(k.TLD, k.ID) {
			err := t.readPublic(&k)
			found = append(found, Found{Key: k, Err: err})
		}
	}
	return found, nil
}

// labels returns the labels of all private keys in the token.
func (t *Token) labels() ([]string, error) {
	var labels []string
	err := t.do("list the keys", func(l *link, session pkcs11.SessionHandle) error {
		handles, err := findPrivateKeys(l.module, session)
		if err != nil {
			return err
		}
		for _, handle := range handles {
			got, err := l.module.GetAttributeValue(session, handle, []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_LABEL, nil)})
			if err != nil {
				return err
			}
			labels = append(labels, string(got[0].Value))
		}
		return nil
	})
	if err != nil {
		return nil, err // after a timeout the call may still be writing to labels
	}
	return labels, nil
}

func findPrivateKeys(m module, session pkcs11.SessionHandle) (all []pkcs11.ObjectHandle, err error) {
	if err := m.FindObjectsInit(session, []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_CLASS, pkcs11.CKO_PRIVATE_KEY)}); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, m.FindObjectsFinal(session)) }()
	for len(all) <= maxListedKeys {
		page, _, err := m.FindObjects(session, listPage)
		if err != nil || len(page) == 0 { // a short page need not be the last
			return all, err
		}
		all = append(all, page...)
	}
	return nil, fmt.Errorf("it has more than %d private keys", maxListedKeys)
}

// readPublic fills in the algorithm and the public key. It tries each algorithm in turn, since a
// public key can be read as only one kind of key.
func (t *Token) readPublic(k *registry.ZoneKey) error {
	id, err := tokenID(k.ID)
	if err != nil {
		return err
	}
	var algorithm uint8
	var octets []byte
	err = t.do("read key "+k.ID, func(l *link, session pkcs11.SessionHandle) error {
		handle, err := findOne(l.module, session, pkcs11.CKO_PUBLIC_KEY, id)
		if err != nil {
			return err
		}
		var errs []error
		for _, algorithm = range []uint8{dns.ECDSAP256SHA256, dns.ED25519, dns.RSASHA256} {
			kind, _ := kindOfKey(algorithm) // these three are known
			public, err := kind.public(l.module, session, handle)
			if err == nil {
				octets, err = publicOctets(public)
				return err
			}
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	})
	if err == nil {
		k.Algorithm = algorithm
		k.PublicKey = octets
	}
	return err
}

// exists reports false only if the token has answered that it does not have the key.
func (t *Token) exists(k *registry.ZoneKey) bool {
	id, err := tokenID(k.ID)
	if err != nil {
		return false
	}
	var handles []pkcs11.ObjectHandle
	err = t.do("look for key "+k.ID, func(l *link, session pkcs11.SessionHandle) (err error) {
		handles, err = find(l.module, session, pkcs11.CKO_PRIVATE_KEY, id)
		return err
	})
	return err != nil || len(handles) > 0
}
