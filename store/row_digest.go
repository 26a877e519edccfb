package store

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"cadastre/registry"
)

// Digests stand for the versions of what has no history: they differ once the rows do.

// PersonDigest stands for somebody's roles and ways to log in, or for there being no such person.
func (tx *ReadTx) PersonDigest(registrar registry.RegistrarID, name string) string {
	return tx.digestRows(personKey(registrar, name))
}

// ApprovalRulesDigest stands for the approval rules.
func (tx *ReadTx) ApprovalRulesDigest() string {
	return tx.digestRows(tableMeta.key().tail(metaApprovalRules))
}

// PremiumDigest stands for what the premium list of a TLD says of the labels.
func (tx *ReadTx) PremiumDigest(tld registry.DomainName, labels []string) string {
	return tx.digestLabels(tablePremium, tld, labels)
}

// ReservedDigest stands for which of the labels are on the reserved list of a TLD.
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
