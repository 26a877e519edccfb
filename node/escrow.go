package node

import (
	"cmp"
	"context"
	"path/filepath"

	"cadastre/admin"
	"cadastre/epp"
	"cadastre/escrow"
	"cadastre/escrow/courier"
	"cadastre/escrow/sealed"
)

// escrowServices returns the description of the EPP server for deposits.
func escrowServices() escrow.Services {
	objects, extensions := epp.Services()
	return escrow.Services{Objects: objects, Extensions: extensions}
}

// escrowConfig returns the settings for the deposits that operators request.
func (n *node) escrowConfig() admin.EscrowConfig {
	return admin.EscrowConfig{Services: escrowServices(), Dir: n.cfg.DataDir, Packer: n.packer()}
}

// packer returns the packer of deposits, or nil on a node without the key that signs deposits.
func (n *node) packer() *courier.Packer {
	if n.cfg.Escrow.PGPKeyFile == "" {
		return nil
	}
	dir := filepath.Join(cmp.Or(n.cfg.Escrow.Dir, n.cfg.DataDir), "deposits-of-"+n.cfg.NodeID) // the files in it have no names
	return &courier.Packer{
		Store: n.store, Services: escrowServices(), Dir: dir, PGPKeyFile: n.cfg.Escrow.PGPKeyFile,
		FreeBytes: func() (uint64, error) { return n.spareBytes(dir) },
	}
}

// startCourier starts the sending of deposits, if this node has the key that signs them.
func (n *node) startCourier(s *stage) {
	packer := n.packer()
	if packer == nil {
		return
	}
	c := &courier.Courier{
		Packer: *packer, NodeID: n.cfg.NodeID, Cluster: n.forwarder, SSHKeyFile: n.cfg.Escrow.SSHKeyFile, ICANN: n.cfg.Escrow.icann(),
		Log: n.logger.With("part", "escrow"), InTurn: n.inTurn,
	}
	if err := n.cfg.Escrow.checkKeys(); err != nil { // This is no reason to stop the node, and with it DNS.
		c.Log.Error("this node will fail to send deposits", "error", err)
	}
	s.start(func(ctx context.Context) error {
		n.keepAt(ctx, "escrow", c.Run)
		return nil
	})
}

// checkKeys returns an error if a configured key cannot be used now.
func (c *EscrowConfig) checkKeys() (err error) {
	if c.PGPKeyFile != "" {
		_, err = sealed.ReadSigner(c.PGPKeyFile)
	}
	if err == nil && c.SSHKeyFile != "" {
		_, err = courier.ReadSSHKey(c.SSHKeyFile)
	}
	return err
}
