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

// ReadSSHKey reads a private key, which must not want a passphrase.
func ReadSSHKey(file string) (ssh.Signer, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the key for SFTP: %w", err)
	}
	signer, err := ssh.ParsePrivateKey([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("%s has no private key without a passphrase, as ssh-keygen -N '' makes them: %w", file, err)
	}
	return signer, nil
}

// CheckRecipients finds keys that cannot be used when a policy is given, rather than at midnight.
// The state machine cannot: it has no clock. What the policy had before passes, so that an expired
// key blocks no other change.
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

// KeyEnd returns the first of the next days on which no deposit can be encrypted to a recipient's keys,
// and zero if there is none. It asks as the encryption does, which chooses among the subkeys.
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
