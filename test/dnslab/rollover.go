package dnslab

import "os"

// SignWith returns the zone signed by both keys, as in the middle of a rollover.
func (k *Key) SignWith(other *Key, z Zone) Zone {
	k.lab.t.Helper()
	file := k.base + ".zone"
	k.lab.must(os.WriteFile(file, []byte(z.Text), 0o600))
	z.Text = k.lab.Run("", "ldns-signzone", "-f", "-", file, k.base, other.base)
	return z
}
