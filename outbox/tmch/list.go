package tmch

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// MaxListBytes bounds the file of a list: about three million labels, many times the real list.
const MaxListBytes = 256 << 20

// List is a file of the clearinghouse that has been checked from end to end.
type List struct {
	Name      registry.TrademarkList
	CreatedAt time.Time
	// NextUpdate is when a CRL is to be replaced; zero for the other lists.
	NextUpdate time.Time
	IsSigned   bool
	// Entries are sorted by key, and each key is there once.
	Entries []*fsmpb.TmchEntry
}

// listHeaders are the second lines of the lists in CSV.
var listHeaders = map[registry.TrademarkList]string{
	registry.ClaimsList:   "DNL,lookup-key,insertion-datetime",
	registry.SunriseList:  "DNL,insertion-datetime",
	registry.RevokedMarks: "smd-id,insertion-datetime",
}

// ParseList parses a list in CSV (RFC 9361 section 6). It does not handle quotes, because no field
// of these lists can need them.
func ParseList(name registry.TrademarkList, file []byte) (*List, error) {
	list := &List{Name: name}
	header := listHeaders[name]
	number := 0
	for line := range strings.Lines(string(file)) {
		number++
		line = strings.TrimRight(line, "\r\n")
		var err error
		switch {
		case number == 1:
			created, isKnown := strings.CutPrefix(line, "1,")
			if list.CreatedAt, err = parseTime(created); !isKnown || err != nil {
				err = errors.New("want the version 1 and the time at which the list was made")
			}
		case number == 2 && line != header:
			err = fmt.Errorf("want %s, as the %s has", header, name.Title())
		case number > 2 && line != "":
			err = list.add(strings.Split(line, ","), strings.Count(header, ",")+1)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	if number < 2 {
		return nil, errors.New("the file ends before its header")
	}
	list.sort()
	return list, nil
}

func (l *List) add(fields []string, columns int) error {
	if len(fields) != columns {
		return fmt.Errorf("want %d fields, not %d", columns, len(fields))
	}
	entry := &fsmpb.TmchEntry{Key: strings.ToLower(fields[0])}
	if !policy.IsTrademarkKey(entry.GetKey()) {
		return fmt.Errorf("%.70q is not 1 to 63 letters, digits and hyphens", fields[0])
	}
	if l.Name == registry.ClaimsList {
		entry.LookupKey = fields[1]
		if !policy.IsLookupKey(fields[1]) {
			return fmt.Errorf("%.70q is not a lookup key", fields[1])
		}
	}
	listedAt, err := parseTime(fields[columns-1])
	if err != nil {
		return err
	}
	entry.ListedAtMs, l.Entries = listedAt.UnixMilli(), append(l.Entries, entry)
	return nil
}

// sort sorts the entries by key. Of several entries with the same key it keeps the earliest.
func (l *List) sort() {
	slices.SortFunc(l.Entries, func(a, b *fsmpb.TmchEntry) int {
		return cmp.Or(strings.Compare(a.GetKey(), b.GetKey()), cmp.Compare(a.GetListedAtMs(), b.GetListedAtMs()), strings.Compare(a.GetLookupKey(), b.GetLookupKey()))
	})
	l.Entries = slices.CompactFunc(l.Entries, func(a, b *fsmpb.TmchEntry) bool { return a.GetKey() == b.GetKey() })
}

// parseTime parses an RFC 3339 time. It accepts only years that commands in the log accept too.
func parseTime(text string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if at = at.UTC(); err != nil || at.Year() <= 1970 || at.Year() >= 9000 {
		return at, fmt.Errorf("%.40q is not a time such as 2027-03-01T12:00:00.0Z", text)
	}
	return at, nil
}

// ParseAuthority reads the certificate of the clearinghouse's CA, in PEM or DER.
func ParseAuthority(file []byte) (*x509.Certificate, error) {
	der, err := onlyBlock(file)
	if err != nil {
		return nil, err
	}
	ca, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("it is not a certificate: %w", err)
	}
	if !ca.IsCA {
		return nil, errors.New("it is not the certificate of a CA")
	}
	return ca, nil
}

// ErrCRLSignature means that a CRL is not the CA's.
var ErrCRLSignature = errors.New("the clearinghouse's CA has not signed this CRL")

// ParseCRL reads the CRL of the CA, in PEM or DER.
func ParseCRL(file []byte, ca *x509.Certificate) (*List, error) {
	der, err := onlyBlock(file)
	if err != nil {
		return nil, err
	}
	crl, err := x509.ParseRevocationList(der)
	if err != nil {
		return nil, fmt.Errorf("it is not a CRL: %w", err)
	}
	if err := crl.CheckSignatureFrom(ca); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrCRLSignature, err)
	}
	list := &List{Name: registry.RevokedSigners, CreatedAt: crl.ThisUpdate, NextUpdate: crl.NextUpdate, IsSigned: true}
	for _, revoked := range crl.RevokedCertificateEntries {
		if err := list.add([]string{revoked.SerialNumber.Text(16), revoked.RevocationTime.Format(time.RFC3339)}, 2); err != nil {
			return nil, err
		}
	}
	list.sort()
	return list, nil
}

// onlyBlock returns the content of the only block in a PEM file. A file that is not PEM is returned
// as it is.
func onlyBlock(file []byte) ([]byte, error) {
	block, rest := pem.Decode(file)
	switch {
	case block == nil:
		return file, nil
	case bytes.Contains(rest, []byte("-----BEGIN")):
		return nil, errors.New("it has several PEM blocks: give a file with one")
	default:
		return block.Bytes, nil
	}
}
