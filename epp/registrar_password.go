package epp

import (
	"context"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// registrarPassword sets the acting registrar's password: <newPW> of a login. Only the hash
// leaves this node. If the password that the client showed is changed meanwhile, it is refused.
func (c *call) registrarPassword(ctx context.Context, password string, a *applicant) error {
	hash, err := c.server.passwords.hash(ctx, a.party, password)
	if err != nil {
		return err
	}
	command := &fsmpb.RegistrarPassword{PasswordHash: hash}
	if a.level >= registry.LevelPasswordCompare {
		command.ShownHash = a.hash
	}
	_, err = c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_RegistrarPassword{RegistrarPassword: command}})
	return err
}
