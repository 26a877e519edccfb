package node

import (
	"errors"
	"fmt"

	"cadastre/icann"
)

// EscrowConfig has the secrets for sending deposits and reports; a node without them sends none.
type EscrowConfig struct {
	// Dir takes a deposit while it is made; "": the data folder.
	Dir string `toml:"dir" is:"file"`
	// PGPKeyFile has the private key that signs deposits.
	PGPKeyFile string `toml:"pgp_key_file" is:"file"`
	// SSHKeyFile has the private key for SFTP.
	SSHKeyFile string `toml:"ssh_key_file" is:"file"`
	// ICANNURL is where reports go; "": nowhere.
	ICANNURL string `toml:"icann_url"`
	// ICANNPasswordDir has a file for each TLD, of its name.
	ICANNPasswordDir string `toml:"icann_password_dir" is:"file"`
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

// icann returns what delivers reports, nil where they go nowhere.
func (c *EscrowConfig) icann() *icann.Client {
	if c.ICANNURL == "" {
		return nil
	}
	return &icann.Client{URL: c.ICANNURL, PasswordDir: c.ICANNPasswordDir}
}
