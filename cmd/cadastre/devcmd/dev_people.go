package devcmd

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/devcluster"
	"cadastre/node"
	"cadastre/registry"
)

// devManager names the manager of a registrar: manager-a for registrar-a.
func devManager(registrar string) string {
	return "manager-" + strings.TrimPrefix(registrar, "registrar-")
}

// consoleConfig returns the configuration of a member's console. Its URL has a host name, because
// passkeys do not work on an IP address.
func (d *devCluster) consoleConfig(m devMember) node.ConsoleConfig {
	listen := d.settings.address(m, devcluster.PortConsole)
	return node.ConsoleConfig{
		Listen: listen, CertListen: d.settings.address(m, devcluster.PortConsoleCert),
		BaseURL:        "https://" + strings.Replace(listen, "127.0.0.1", "localhost", 1) + "/",
		TestRegistries: devcluster.TestRegistries, TestPort: d.settings.BasePort + devcluster.PortsPerNode*m.Number + devcluster.PortTest,
		PayIn: "Example Bank\nIBAN XX00 0000 0000 0000",
	}
}

// consoleURL returns the URL of a member's console, or "" if it has none, as with a node that an
// earlier release created.
func (d *devCluster) consoleURL(m devMember) string {
	cfg, err := nodecmd.LoadConfig(d.configPath(m))
	if err != nil || cfg.Console.Listen == "" {
		return ""
	}
	return cfg.Console.BaseURL
}

// portalConfig returns the configuration of a member's site for registrants. Its URL has an IP
// address, since the site needs a different host than the console.
func (d *devCluster) portalConfig(m devMember) node.PortalConfig {
	listen := d.settings.address(m, devcluster.PortPortal)
	return node.PortalConfig{Listen: listen, BaseURL: "https://" + listen + "/", Name: "Example Registry"}
}

// portalURL returns the URL of a member's site for registrants, or "" if it has none.
func (d *devCluster) portalURL(m devMember) string {
	cfg, err := nodecmd.LoadConfig(d.configPath(m))
	if err != nil {
		return ""
	}
	return cfg.Portal.BaseURL
}

// apiURL returns the URL of a member's API, or "" if it has none, as with a node that an earlier
// release created.
func (d *devCluster) apiURL(m devMember) string {
	cfg, err := nodecmd.LoadConfig(d.configPath(m))
	if err != nil || cfg.API.Listen == "" {
		return ""
	}
	return "https://" + cfg.API.Listen + "/"
}

// makeManagers gives each registrar a manager with a certificate.
func (d *devCluster) makeManagers(ctx context.Context, client *cli.Client, ca *identity.CA) error {
	for _, id := range slices.Sorted(maps.Keys(d.settings.Registrars)) {
		name := devManager(id)
		bundle, err := ca.Issue(identity.KindRequester, name, nil, identity.DefaultClientLifetime)
		if err != nil {
			return err
		}
		if err := bundle.Write(d.path(devCertsDir)); err != nil {
			return err
		}
		fingerprints, err := cli.ReadFingerprints([]string{identity.PathsIn(d.path(devCertsDir), name).Certificate}, func(identity.Identity) error { return nil })
		if err != nil {
			return err
		}
		err = cli.RetryWithoutLeader(ctx, func() error {
			_, err := client.Commit(ctx, &fsmpb.Command{Reason: "cadastre dev", Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{
				Name: name, Registrar: id, Roles: []uint32{uint32(registry.ManagerRole)}, CertificateSha256: fingerprints[0],
			}}})
			return err
		})
		if err != nil {
			return fmt.Errorf("make %s: %w", name, err)
		}
	}
	return nil
}

// people lists the managers that the cluster was made with.
func (d *devCluster) people() []devcluster.Person {
	people := []devcluster.Person{}
	for _, id := range slices.Sorted(maps.Keys(d.settings.Registrars)) {
		paths := identity.PathsIn(d.path(devCertsDir), devManager(id))
		if _, err := os.Stat(paths.Certificate); err == nil {
			people = append(people, devcluster.Person{
				Name: devManager(id), Registrar: id, Role: registry.ManagerRole.String(), Files: devcluster.Files{Cert: paths.Certificate, Key: paths.Key},
			})
		}
	}
	return people
}
