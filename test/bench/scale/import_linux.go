package scale

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"cadastre/epp/eppxml"
	"cadastre/test/bench/load"
)

// measureImport imports a zone file into an empty node, which publishes the names meanwhile.
func measureImport(ctx context.Context, o *options) (err error) {
	n := &node{options: o, names: o.imported, home: filepath.Join(o.dir, "import")}
	defer func() {
		if err = errors.Join(err, n.stop()); err == nil {
			err = os.RemoveAll(n.home)
		}
	}()
	if err := n.create(ctx); err != nil {
		return err
	}
	file := filepath.Join(n.home, "zone")
	registrar := n.Info.Registrars[0]
	if err := errors.Join(n.writeZone(file), n.start()); err != nil {
		return err
	}
	if err := errors.Join(n.awaitPublished(ctx), n.createContact(ctx, "holder")); err != nil {
		return err
	}
	imported, err := n.watch(ctx, nil, func() error {
		_, err := n.cli(ctx, "import", "zone", file, "--registrar", registrar.ID, "--registrant", "holder")
		return err
	})
	if err != nil {
		return err
	}
	n.say("import of a zone file", "%s", imported)
	rest, err := n.watch(ctx, nil, func() error { return n.awaitPublished(ctx) })
	if err == nil {
		n.say("from its end until all is published", "%s", rest)
		n.say("import and publication", "%.0f s for each million names", (imported.Took+rest.Took).Seconds()*1e6/float64(n.names))
	}
	return err
}

func (n *node) createContact(ctx context.Context, id string) error {
	c := &caller{node: n, session: load.NewSession(n.Info, n.Info.Registrars[0], n.Info.Nodes[0].EPP)}
	defer c.session.Close()
	address := eppxml.PostalInfo{Type: eppxml.PostalInt, Name: "Holder", Addr: eppxml.PostalAddr{City: "Springfield", CC: "DE"}}
	return c.do(ctx, &eppxml.ContactCreate{ID: id, PostalInfos: []eppxml.PostalInfo{address}, Email: "holder@holdings.test", AuthInfo: &eppxml.AuthInfo{}})
}

func (n *node) writeZone(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	const namesPerHoster = 500
	w := bufio.NewWriter(f) // Flush returns its errors
	_, _ = fmt.Fprintf(w, "%s. 3600 IN SOA a.nic.test. hostmaster.nic.test. 1 1800 900 604800 300\n", n.Info.TLDs[0])
	for i := range n.names {
		for server := range 2 {
			_, _ = fmt.Fprintf(w, "%s. 3600 IN NS ns%d.hoster-%d.test.\n", n.name(i), server, i%(1+n.names/namesPerHoster))
		}
		if i%100 < n.signed {
			_, _ = fmt.Fprintf(w, "%s. 3600 IN DS %d 13 2 %064x\n", n.name(i), i%(1<<16), i)
		}
	}
	return errors.Join(w.Flush(), f.Close())
}
