package core

import (
	"strings"

	"cadastre/fsm/fsmpb"
)

// These bounds on the data of EPP extensions are far above what is ever sent.
const (
	maxSignersPerList     = 32
	maxDigestOctets       = 64
	maxPublicKeyOctets    = 4096     // an RSA key of 4096 bits has 515
	maxReportTextOctets   = 32 << 10 // of registration data before and after a restore
	maxReportReasonOctets = 8 << 10
	maxReportStatements   = 2
	maxPasswordHashOctets = 512
)

func (k *Checker) delegationSigners(lists ...[]*fsmpb.DelegationSigner) {
	count := 0
	for _, list := range lists {
		count += len(list)
		for _, ds := range list {
			k.Require(ds.GetKeyTag() <= 1<<16-1, "keyTag", "", "a key tag has 16 bits")
			k.Require(ds.GetAlgorithm() <= 1<<8-1, "alg", "", "an algorithm has 8 bits")
			k.Require(ds.GetDigestType() <= 1<<8-1, "digestType", "", "a digest type has 8 bits")
			k.Require(len(ds.GetDigest()) >= 1 && len(ds.GetDigest()) <= maxDigestOctets, "digest", "", "a digest has 1 to %d octets", maxDigestOctets)
			if ds.GetKey() != nil {
				k.publicKey(ds.GetKey())
			}
		}
	}
	k.Count("dsData", count, maxSignersPerList)
}

func (k *Checker) publicKeys(lists ...[]*fsmpb.PublicKey) {
	count := 0
	for _, list := range lists {
		count += len(list)
		for _, key := range list {
			k.publicKey(key)
		}
	}
	k.Count("keyData", count, maxSignersPerList)
}

func (k *Checker) publicKey(key *fsmpb.PublicKey) {
	k.Require(key.GetFlags() <= 1<<16-1, "flags", "", "the flags of a key have 16 bits")
	k.Require(key.GetProtocol() <= 1<<8-1, "protocol", "", "the protocol of a key has 8 bits")
	k.Require(key.GetAlgorithm() <= 1<<8-1, "alg", "", "an algorithm has 8 bits")
	k.Require(len(key.GetData()) >= 1 && len(key.GetData()) <= maxPublicKeyOctets, "pubKey", "", "a public key has 1 to %d octets", maxPublicKeyOctets)
}

// fee checks the form of the fee that a registrar agrees to pay. The policy decides whether the fee
// is enough.
func (k *Checker) fee(f *fsmpb.Fee) {
	k.Require(f.GetCurrency() == "" || len(f.GetCurrency()) == 3, "currency", "", "a currency is a three-letter ISO 4217 code")
}

func (k *Checker) domainRenew(c *fsmpb.DomainRenew) { k.fee(c.GetFee()) }

func (k *Checker) domainRestoreRequest(c *fsmpb.DomainRestoreRequest) {
	k.Name("name", c.GetName())
	k.fee(c.GetFee())
}

func (k *Checker) domainRestoreReport(c *fsmpb.DomainRestoreReport) {
	k.Name("name", c.GetName())
	k.Require(len(c.GetPreData()) <= maxReportTextOctets, "preData", "", "the text is longer than %d octets", maxReportTextOctets)
	k.Require(len(c.GetPostData()) <= maxReportTextOctets, "postData", "", "the text is longer than %d octets", maxReportTextOctets)
	k.Require(len(c.GetOther()) <= maxReportTextOctets, "other", "", "the text is longer than %d octets", maxReportTextOctets)
	k.Require(len(c.GetReason()) <= maxReportReasonOctets, "resReason", "", "the text is longer than %d octets", maxReportReasonOctets)
	k.Count("statement", len(c.GetStatements()), maxReportStatements)
	for _, s := range c.GetStatements() {
		k.Require(len(s) <= maxReportReasonOctets, "statement", "", "the text is longer than %d octets", maxReportReasonOctets)
	}
	k.TimeInRange("delTime", c.GetDeletedAtMs())
	k.TimeInRange("resTime", c.GetRestoredAtMs())
}

func (k *Checker) registrarPassword(c *fsmpb.RegistrarPassword) {
	hash := c.GetPasswordHash()
	k.Require(strings.HasPrefix(hash, "$argon2id$") && len(hash) <= maxPasswordHashOctets, "newPW", "", "a password is kept as an argon2id hash")
}

func (k *Checker) authInfoFailure(c *fsmpb.AuthInfoFailure) {
	k.Require(len(c.GetRoid()) <= maxROIDChars, "roid", "", "an object identifier has at most %d characters", maxROIDChars)
}
