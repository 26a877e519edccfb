package main

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/policy/document"
	"cadastre/registry"
)

// Where a node is unless setup is told otherwise. The systemd unit of the package has the same places and the same user.
const (
	setupConfigDir = "/etc/cadastre"
	setupDataDir   = "/var/lib/cadastre"
	setupUser      = "cadastre"
)

// setupOptions are the flags of `cadastre setup`.
type setupOptions struct {
	tld, tldFile, dir, data, node, address, user string
}

func newSetupCommand(a *app) *cobra.Command {
	var o setupOptions
	cmd := &cobra.Command{
		Use:   "setup --tld TLD",
		Short: "Make the first node of a registry on this machine",
		Long: `Makes all that a first node needs: a certificate authority, the certificates of the node and of an operator, the keys for
gossip and for sealing, the node's configuration, a cluster and in it the signed TLD. Nothing runs afterwards; setup says how to
start the node, how to add others and what to move to another machine.

It overwrites nothing. If it was interrupted, run it again with the same options: it goes on where it was. Prices and periods of
the TLD are examples; change them in the file that it names.`,
		Example: "  cadastre setup --tld example\n  cadastre setup --tld-file example.toml --address 192.0.2.10\n  cadastre setup --tld example --dir try",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := o.plan(cmd.Flags().Changed)
			if err != nil {
				return err
			}
			s.app = a
			return s.run(cmd.Context())
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.tld, "tld", "", "the TLD to serve")
	f.StringVar(&o.tldFile, "tld-file", "", "policy document of the TLD, instead of --tld")
	f.StringVar(&o.dir, "dir", setupConfigDir, "folder for the configuration, the authority and the operator's certificate")
	f.StringVar(&o.data, "data", setupDataDir, "folder for the node's data (with another --dir: the folder data in it)")
	f.StringVar(&o.node, "node", "n1", "name of the node; it cannot be changed later")
	f.StringVar(&o.address, "address", "", "IP address at which other nodes and resolvers reach this machine (default: its only one)")
	f.StringVar(&o.user, "user", "", "user as whom the node runs (default: cadastre if there is one and you are root, else you)")
	return cmd
}

// plan looks at the options and at the machine; it changes nothing.
func (o *setupOptions) plan(given func(flag string) bool) (*setup, error) {
	if (o.tld == "") == (o.tldFile == "") {
		return nil, &usageError{"give either --tld TLD or --tld-file FILE"}
	}
	dir, err := filepath.Abs(o.dir)
	if err != nil {
		return nil, err
	}
	if given("dir") && !given("data") {
		o.data = filepath.Join(dir, "data")
	}
	data, err := filepath.Abs(o.data)
	if err != nil {
		return nil, err
	}
	s := &setup{dir: dir, data: data, node: o.node}
	if s.address, err = o.ownAddress(); err != nil {
		return nil, err
	}
	if s.owner, err = o.serviceUser(); err != nil {
		return nil, err
	}
	s.tld, err = o.policy(s.address)
	return s, err
}

// ownAddress returns the given address, or that of this machine if there is but one that others could use; without any, that
// of the loopback interface.
func (o *setupOptions) ownAddress() (netip.Addr, error) {
	if o.address != "" {
		address, err := netip.ParseAddr(o.address)
		if err != nil || address.IsUnspecified() || address.Zone() != "" {
			return address, &usageError{fmt.Sprintf("--address %s: want the IP address at which others reach this machine", o.address)}
		}
		return address, nil
	}
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return netip.Addr{}, fmt.Errorf("look for this machine's address: %w; give it with --address", err)
	}
	var v4, v6 []netip.Addr
	for _, a := range interfaces {
		prefix, err := netip.ParsePrefix(a.String())
		switch {
		case err != nil || !prefix.Addr().IsGlobalUnicast():
		case prefix.Addr().Is4():
			v4 = append(v4, prefix.Addr())
		default:
			v6 = append(v6, prefix.Addr())
		}
	}
	if len(v4) == 0 {
		v4 = v6
	}
	switch len(v4) {
	case 0:
		return netip.AddrFrom4([4]byte{127, 0, 0, 1}), nil
	case 1:
		return v4[0], nil
	default:
		return netip.Addr{}, &usageError{fmt.Sprintf("this machine has several addresses, %v: use --address to give the one at which others reach it", v4)}
	}
}

// serviceUser returns the user as whom the node will run, nil for the one who asks.
func (o *setupOptions) serviceUser() (*user.User, error) {
	if os.Geteuid() != 0 {
		if o.user != "" {
			return nil, &usageError{"only root can make files for another user: leave out --user"}
		}
		return nil, nil
	}
	if o.user != "" {
		owner, err := user.Lookup(o.user)
		if err != nil {
			return nil, fmt.Errorf("--user: %w", err)
		}
		return owner, nil
	}
	if owner, err := user.Lookup(setupUser); err == nil {
		return owner, nil
	}
	return nil, nil
}

// policy returns the TLD as the document says, or with usual rules and this node as its name server.
func (o *setupOptions) policy(address netip.Addr) (*registry.TLD, error) {
	if o.tldFile != "" {
		return (&app{}).readTLDFile(o.tldFile)
	}
	name, err := document.ParseDomainName(strings.TrimPrefix(o.tld, "."))
	if err != nil {
		return nil, fmt.Errorf("--tld: %w", err)
	}
	return document.Usual(name, []registry.ApexServer{{Name: "a.nic." + name, Addresses: []netip.Addr{address}}}), nil
}

// leftovers names what is in the way of a new node.
func (s *setup) leftovers() (list []string) {
	for _, path := range []string{s.path(setupCADir), s.path(setupOperatorDir), s.path(setupSealFile), s.path(contextsFileName), s.tldFile(), s.stateDir(), s.tlsDir()} {
		if _, err := os.Lstat(path); err == nil {
			list = append(list, path)
		}
	}
	slices.Sort(list)
	return list
}
