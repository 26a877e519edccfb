package eppcmd

import (
	"fmt"
	"unicode/utf8"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

// withASCIINames converts the names in a command, which people may type in Unicode, to the ASCII
// form that EPP requires. ASCII names are sent as typed, valid or not: the server judges them.
func withASCIINames(body eppxml.Body) error {
	for _, name := range namesIn(body) {
		isASCII := true
		for i := range len(*name) {
			isASCII = isASCII && (*name)[i] < utf8.RuneSelf
		}
		if isASCII {
			continue
		}
		ascii, err := cli.ParseName(*name)
		if err != nil {
			return &cli.UsageError{Reason: fmt.Sprintf("%v", err)}
		}
		*name = ascii
	}
	return nil
}

// namesIn returns the names of domains and hosts in a command.
func namesIn(body eppxml.Body) (names []*string) {
	all := func(list []string) {
		for i := range list {
			names = append(names, &list[i])
		}
	}
	servers := func(ns *eppxml.NameServers) {
		if ns != nil {
			all(ns.HostObjs)
		}
	}
	switch b := body.(type) {
	case *eppxml.DomainCreate:
		servers(b.NS)
		names = append(names, &b.Name)
	case *eppxml.DomainUpdate:
		for _, part := range []*eppxml.DomainAddRem{b.Add, b.Rem} {
			if part != nil {
				servers(part.NS)
			}
		}
		names = append(names, &b.Name)
	case *eppxml.HostUpdate:
		names = append(names, &b.Name, &b.NewName)
	case *eppxml.DomainCheck:
		all(b.Names)
	case *eppxml.HostCheck:
		all(b.Names)
	case *eppxml.DomainInfo:
		names = append(names, &b.Name)
	case *eppxml.DomainDelete:
		names = append(names, &b.Name)
	case *eppxml.DomainRenew:
		names = append(names, &b.Name)
	case *eppxml.DomainTransfer:
		names = append(names, &b.Name)
	case *eppxml.HostCreate:
		names = append(names, &b.Name)
	case *eppxml.HostInfo:
		names = append(names, &b.Name)
	case *eppxml.HostDelete:
		names = append(names, &b.Name)
	}
	return names
}
