package store

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"cadastre/registry"
)

// For data that has no history, a digest serves as the version: it changes whenever the rows
// change.

// PersonDigest returns a digest of a person's roles and ways to log in. There is also a digest for
// a person who does not exist.
func (tx *ReadTx) PersonDigest(registrar registry.RegistrarID, name string) string {
	return tx.digestRows(personKey(registrar, name))
}

// ApprovalRulesDigest returns a digest of the approval rules.
func (tx *ReadTx) ApprovalRulesDigest() string {
	return tx.digestRows(tableMeta.key().tail(metaApprovalRules))
}

// PremiumDigest returns a digest of the entries that the premium list of a TLD has for the labels.
func (tx *ReadTx) PremiumDigest(tld registry.DomainName, labels []string) string {
	return tx.digestLabels(tablePremium, tld, labels)
}

// ReservedDigest returns a digest of the entries that the reserved list of a TLD has for the
// labels.
func (tx *ReadTx) ReservedDigest(tld registry.DomainName, labels []string) string {
	return tx.digestLabels(tableReserved, tld, labels)
}

func (tx *ReadTx) digestLabels(list table, tld registry.DomainName, labels []string) string {
	keys := make([]key, len(labels))
	for i, label := range labels {
		keys[i] = list.key().str(string(tld)).tail(label)
	}
	return tx.digestRows(keys...)
}

func (tx *ReadTx) digestRows(keys ...key) string {
	var rows []byte
	for _, k := range keys {
		if value, found := tx.get(k); found {
			rows = append(binary.AppendUvarint(rows, uint64(len(value))+1), value...)
		} else {
			rows = append(rows, 0)
		}
	}
	sum := sha256.Sum256(rows)
	return hex.EncodeToString(sum[:])
}
