// Package systemd installs the Debian package on machines with real systemd, sshd and sudo, and types
// the commands of the guides. Start with testdata/operate.sh; "make test-systemd" runs it.
package systemd
