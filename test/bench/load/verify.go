package load

import (
	"context"
	"fmt"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
)

// namesPerCheck is how many names one check command asks for.
const namesPerCheck = 20

// Verify checks that no answer broke a promise, and that each of the nodes knows every acknowledged name.
func (r *Registrar) Verify(ctx context.Context, nodes ...devcluster.Node) error {
	for _, node := range nodes {
		if err := r.verifyAt(ctx, node); err != nil {
			return fmt.Errorf("node %s: %w", node.ID, err)
		}
	}
	return r.Violations()
}

func (r *Registrar) verifyAt(ctx context.Context, node devcluster.Node) error {
	client, err := r.Login(ctx, node)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // nothing is pending
	for names := range slices.Chunk(r.Acknowledged(), namesPerCheck) {
		response, err := client.Do(ctx, &eppxml.DomainCheck{Names: names}, "verify-1")
		if err != nil {
			return err
		}
		data := response.Data(eppxml.NSDomain, "chkData")
		if data == nil || len(data.Children) != len(names) {
			return fmt.Errorf("a check is answered with code %d", response.Code())
		}
		for _, child := range data.Children {
			name := child.Child("name")
			if available, _ := name.Attr("avail"); available != "0" && available != "false" {
				return fmt.Errorf("%s was acknowledged and is lost", name.Text)
			}
		}
	}
	return nil
}
