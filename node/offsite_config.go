package node

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/cluster/health"
	"cadastre/internal/sftplogin"
	"cadastre/internal/textfile"
)

const (
	defaultSendInterval = 5 * time.Minute
	minSendInterval     = 100 * time.Millisecond
	// maxSendInterval lets one copy fail before the status warns.
	maxSendInterval = health.StaleOffsite / 2
	defaultRetain   = 14 * 24 * time.Hour
	// minRetainedIntervals keeps voters from removing the chains that the others still write.
	minRetainedIntervals = 10
)

func (c *BackupConfig) interval() time.Duration {
	return cmp.Or(time.Duration(c.Interval), defaultSendInterval)
}

func (c *BackupConfig) retain() time.Duration { return cmp.Or(time.Duration(c.Retain), defaultRetain) }

func (c *BackupConfig) validateDestination() error {
	if c.Destination == "" {
		if c.LoginFile != "" || c.HostKey != "" || c.Interval != 0 || c.Retain != 0 {
			return errors.New(`key "backup.destination" is required with login_file, host_key, interval and retain`)
		}
		return nil
	}
	kind, err := storage.KindOf(c.Destination)
	switch {
	case c.DestinationRemoved:
		return errors.New(`keys "backup.destination" and "backup.destination_removed": set only one of them`)
	case err != nil:
		return fmt.Errorf(`key "backup.destination": %w`, err)
	case (kind == storage.Directory) != (c.LoginFile == ""):
		return errors.New(`key "backup.login_file" is required for S3 and SFTP, and only for those`)
	case (kind == storage.SFTP) == (c.HostKey == ""):
		return errors.New(`key "backup.host_key" is required for SFTP, and only for that: "ssh-keyscan HOST" prints it`)
	case c.interval() < minSendInterval || c.interval() > maxSendInterval:
		return fmt.Errorf(`key "backup.interval": %s is not from %s to %s`, c.interval(), minSendInterval, maxSendInterval)
	case c.retain() < minRetainedIntervals*c.interval():
		return fmt.Errorf(`key "backup.retain": %s is less than %d intervals`, c.retain(), minRetainedIntervals)
	}
	if _, err := sftplogin.ParseHostKeys(c.HostKey); err != nil && kind == storage.SFTP {
		return fmt.Errorf(`key "backup.host_key": %w`, err)
	}
	return nil
}

// validateRecipient checks the key backup.recipient in a node's own configuration file. A
// registry's file has no recipient, because setup adds it.
func (c *BackupConfig) validateRecipient() error {
	if err := offsite.CheckRecipient(c.Recipient); err != nil && c.Destination != "" {
		return fmt.Errorf(`key "backup.recipient": %w; set the destination in registry.toml, and "cadastre setup" adds it`, err)
	}
	return nil
}

// storage returns the settings of the backup storage. It reads the login file each time, so that
// the login can be changed without a restart.
func (c *BackupConfig) storage() (to storage.Config, err error) {
	to = storage.Config{Destination: c.Destination, HostKey: c.HostKey}
	if c.LoginFile == "" {
		return to, nil
	}
	if to.Login, err = textfile.ReadFile(c.LoginFile); err == nil {
		err = to.Check()
	}
	if err != nil {
		return to, fmt.Errorf(`key "backup.login_file": %w`, err)
	}
	return to, nil
}
