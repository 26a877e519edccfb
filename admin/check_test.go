package admin

import (
	"errors"
	"io"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

func TestCheckNeedsAKeeperAndAFreeNode(t *testing.T) {
	c := startServing(t, "n1", "n1")
	clustertest.Update(t, c.nodes["n1"].store, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.PutPerson(&registry.Person{Name: "root", Roles: []registry.PersonRole{registry.KeeperRole}})
		tx.PutPerson(&registry.Person{Name: "clerk", Roles: []registry.PersonRole{registry.SupportRole}})
	})
	checkAs := func(name string) error {
		stream, err := c.dialAs(t, "n1", name).Check(clustertest.Context(t), &clusterpb.CheckRequest{})
		for err == nil {
			_, err = stream.Recv()
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return clusterpb.ErrorFromStatus(err)
	}
	if err := checkAs("clerk"); !errors.Is(err, registry.CodeAuthorization) {
		t.Errorf("without the keeper role: %v", err)
	}
	c.nodes["n1"].service.checks <- struct{}{}
	if err := checkAs("root"); !errors.Is(err, registry.CodeUnavailable) {
		t.Errorf("during another check: %v", err)
	}
	<-c.nodes["n1"].service.checks
	if err := checkAs("root"); err != nil {
		t.Errorf("as a keeper: %v", err)
	}
}
