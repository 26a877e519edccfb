package load

import (
	"context"
	"os"
	"path/filepath"

	"cadastre/internal/devcluster"
)

// AddRegistrar creates a registrar for the first TLD. flags are further flags for "registrar
// create".
func AddRegistrar(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info, id string, flags ...string) (devcluster.Registrar, error) {
	files := filepath.Join(c.Dir(), id, id)
	r := devcluster.Registrar{ID: id, Password: "load-password-1", Files: devcluster.Files{Cert: files + ".crt", Key: files + ".key"}}
	if _, err := c.Run(ctx, "ca", "registrar", id, "--dir", filepath.Join(c.Dir(), "ca"), "--out", filepath.Dir(files)); err != nil {
		return r, err
	}
	if err := os.WriteFile(files+".password", []byte(r.Password+"\n"), 0o600); err != nil {
		return r, err
	}
	_, err := c.Run(ctx, append([]string{"registrar", "create", id, "--dev", c.Dir(), "--email", id + "@load.test", "--epp-cert", r.Cert,
		"--password-file", files + ".password", "--tld", info.TLDs[0]}, flags...)...)
	return r, err
}
