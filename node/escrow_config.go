package node

import (
	"errors"
	"fmt"

	"cadastre/escrow/icann"
)

// EscrowConfig has the secrets for sending deposits and reports; a node without them sends none.
type EscrowConfig struct {
	Dir              string `toml:"dir" is:"file" omitted:"same as data_dir" doc:"The node builds each deposit in this directory before it sends it."`
	PGPKeyFile       string `toml:"pgp_key_file" is:"file" doc:"This file has the OpenPGP private key that signs deposits."`
	SSHKeyFile       string `toml:"ssh_key_file" is:"file" doc:"This file has the SSH private key with which the node logs in to SFTP servers. It needs pgp_key_file."`
	ICANNURL         string `toml:"icann_url" doc:"The node sends reports to this address of ICANN. If it is empty, the node sends no reports."`
	ICANNPasswordDir string `toml:"icann_password_dir" is:"file" doc:"This directory has one file for each TLD, named after the TLD, with its password at ICANN. It is required if icann_url is set."`
	ManualReports    bool   `toml:"manual_reports" doc:"If true, this node sends monthly reports only when \"cadastre report send\" asks for it. Otherwise it sends those of each TLD that has a password, a day after the month."`
}

func (c *EscrowConfig) validate() error {
	if c.SSHKeyFile != "" && c.PGPKeyFile == "" {
		return errors.New(`key "escrow.pgp_key_file" is required while "escrow.ssh_key_file" is set`)
	}
	if c.ICANNURL == "" {
		return nil
	}
	if err := icann.CheckURL(c.ICANNURL); err != nil {
		return fmt.Errorf(`key "escrow.icann_url": %w`, err)
	}
	if c.ICANNPasswordDir == "" {
		return errors.New(`key "escrow.icann_password_dir" is required while "escrow.icann_url" is set`)
	}
	return nil
}

// icann returns the client that delivers reports to ICANN, or nil if no URL is configured.
func (c *EscrowConfig) icann() *icann.Client {
	if c.ICANNURL == "" {
		return nil
	}
	return &icann.Client{URL: c.ICANNURL, PasswordDir: c.ICANNPasswordDir}
}
