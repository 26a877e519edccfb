package console

import (
	"cadastre/registry"
	"cadastre/store"
)

func frameRoutes() []route {
	return []route{
		{Path: "/{$}", Who: everybody(), Page: firstPage},
		{Path: "/me", Who: everybody(), Page: func(v *visit) error { return v.render("error.html", head{Title: v.Name}, nil) }},
	}
}

// identify finds out who the viewer is.
func (v *visit) identify() error {
	if len(v.r.TLS.PeerCertificates) == 0 {
		return forbidden("Show your certificate")
	}
	registrar, name, err := v.server.cfg.Cluster.Identify(v.r.TLS.PeerCertificates[0])
	if err != nil {
		return err
	}
	return v.view(func(tx *store.ReadTx) error {
		person, found := tx.Person(registrar, name)
		if registrar == "" {
			if person, found = tx.StaffPerson(name); !found {
				person, found = &registry.Person{Roles: registry.StaffRoles()}, true
			}
		}
		if !found {
			return forbidden("The registry does not know you")
		}
		v.viewer = &viewer{*person}
		v.Name = name
		return nil
	})
}
