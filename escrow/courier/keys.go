package courier

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"cadastre/escrow/sealed"
	"cadastre/internal/sftplogin"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

// ReadSSHKey reads a private key, which must not be protected by a passphrase.
func ReadSSHKey(file string) (ssh.Signer, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the key for SFTP: %w", err)
	}
	signer, err := sftplogin.ParseKey(text)
	if err != nil {
		return nil, fmt.Errorf("%s has no private key without a passphrase, as ssh-keygen -N '' makes them: %w", file, err)
	}
	return signer, nil
}

// CheckRecipients checks the recipients' keys when a policy is set, so that an unusable key is
// found then rather than at midnight. The state machine cannot do this, because it has no clock. A
// recipient that is unchanged from the old policy is not checked, so that an expired key does not
// block other changes.
func CheckRecipients(old, next []registry.EscrowRecipient) error {
	for i, r := range next {
		if slices.Contains(old, r) {
			continue
		}
		_, err := sealed.ParseRecipient([]byte(r.PGPKey), "pgp_key")
		if err == nil && strings.HasPrefix(r.To, "sftp:") {
			_, err = sftplogin.ParseHostKeys(r.HostKey)
		}
		if err != nil {
			return &registry.Error{Code: registry.CodeParameterPolicy, Field: "escrow", Reason: fmt.Sprintf("recipient %d: %v", i+1, err)}
		}
	}
	return nil
}

// KeyEnd returns the first time, in steps of a day from now and up to days ahead, at which no
// deposit can be encrypted to a recipient's keys. It returns the zero time if there is none. It
// chooses among the subkeys in the same way as the encryption does.
func KeyEnd(pgpKey string, now time.Time, days int) time.Time {
	keys, err := sealed.ParseRecipient([]byte(pgpKey), "pgp_key")
	if err != nil {
		return now
	}
	for day := 1; day <= days; day++ {
		at := now.AddDate(0, 0, day)
		for _, key := range keys {
			if _, can := key.EncryptionKey(at); !can {
				return at
			}
		}
	}
	return time.Time{}
}
