package admin

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxIDNFindings bounds the names that a preview lists, so that the preview fits into one message.
// Its counts still cover all names.
const maxIDNFindings = 5000

// ListIDNTables lists the built-in and the loaded IDN tables by tag.
func (s *Service) ListIDNTables(ctx context.Context, _ *clusterpb.ListIDNTablesRequest) (*clusterpb.ListIDNTablesResponse, error) {
	var all []*clusterpb.IDNTable
	for _, tag := range idn.BuiltinTags() {
		if t, found := idn.Builtin(tag); found {
			all = append(all, &clusterpb.IDNTable{Tag: t.Tag, Name: t.Name, Version: t.Version, State: "built-in"})
		}
	}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, t := range tx.IDNTables() {
			state := "incomplete"
			if t.IsComplete() {
				state = "loaded"
			}
			all = append(all, &clusterpb.IDNTable{Tag: t.Tag, Name: t.Name, Version: t.Version, State: state, Sha256: t.SHA256})
		}
		own := cluster.CallerTLDs(ctx)
		for _, tld := range tx.TLDs() {
			for _, t := range all {
				isNamed := slices.ContainsFunc(tld.Policy.IDNTables, func(tag string) bool { return strings.EqualFold(tag, t.GetTag()) })
				if isNamed && (len(own) == 0 || slices.Contains(own, tld.Name)) {
					t.Tlds = append(t.Tlds, string(tld.Name))
				}
			}
		}
		return nil
	})
	slices.SortFunc(all, func(a, b *clusterpb.IDNTable) int { return strings.Compare(a.GetTag(), b.GetTag()) })
	return &clusterpb.ListIDNTablesResponse{Tables: all}, err
}

// PreviewIDNTable reports, for each TLD, what would happen to its registered names if its policy
// named the given IDN table.
func (s *Service) PreviewIDNTable(ctx context.Context, req *clusterpb.PreviewIDNTableRequest) (*clusterpb.PreviewIDNTableResponse, error) {
	compiled, sum := string(req.GetTable()), sha256.Sum256(req.GetTable())
	table, err := idn.ParseRuleset(compiled)
	if err != nil {
		return nil, cluster.Refuse(registry.CodeParameterPolicy, "table", "", err.Error())
	}
	out := &clusterpb.PreviewIDNTableResponse{}
	err = s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		if err := core.CheckIDNTagFree(tx, table.Tag, sum[:]); err != nil {
			return err
		}
		tlds, err := previewedTLDs(tx, req)
		if err != nil {
			return err
		}
		room := maxIDNFindings
		for _, tld := range tlds {
			preview, err := previewIDNTables(ctx, tx, tld, listing.WithIDNTable(tld, table.Tag, compiled, req.GetReplaces()), room)
			if err != nil {
				return err
			}
			out.Tlds = append(out.Tlds, preview)
			room = room - len(preview.GetFindings())
		}
		return nil
	})
	return out, err
}

func previewedTLDs(tx *store.ReadTx, req *clusterpb.PreviewIDNTableRequest) ([]*registry.TLD, error) {
	tlds := tx.TLDs()
	if req.GetTld() != "" {
		tld, found := tx.TLD(registry.DomainName(req.GetTld()))
		if !found {
			return nil, cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", req.GetTld(), "there is no such TLD here")
		}
		tlds = []*registry.TLD{tld}
	}
	for _, tag := range req.GetReplaces() {
		offersIt := func(tld *registry.TLD) (found bool) {
			if set, err := policy.IDNSet(tld); err == nil {
				_, found = set.Table(tag)
			}
			return found
		}
		if !slices.ContainsFunc(tlds, offersIt) {
			return nil, cluster.Refuse(registry.CodeObjectDoesNotExist, "replaces", tag, "no TLD of the report has this table; see: cadastre tld tables list")
		}
	}
	return tlds, nil
}

// previewIDNTables counts the names that a change of a TLD's IDN tables from present to next would
// affect, and lists at most room of them.
func previewIDNTables(ctx context.Context, tx *store.ReadTx, present, next *registry.TLD, room int) (*clusterpb.IDNTablePreview, error) {
	out := &clusterpb.IDNTablePreview{Tld: string(next.Name), Warnings: policy.IDNWarnings(next)}
	err := listing.EachIDNFinding(ctx, tx, present, next, func(f listing.IDNFinding) {
		switch {
		case f.LosesVariants:
			out.LosingVariants++
		case f.VariantOf == "":
			out.Refused++
		default:
			out.Joined++
		}
		if len(out.GetFindings()) < room {
			out.Findings = append(out.Findings, &clusterpb.IDNFinding{
				Name: string(f.Name), Reason: f.Reason, VariantOf: string(f.VariantOf), LosesVariants: f.LosesVariants, PartedFrom: string(f.PartedFrom),
			})
		}
	})
	if refused, is := errors.AsType[*registry.Error](err); is {
		out.Conflict = fmt.Sprintf("it cannot be offered beside the TLD's other tables: %s", refused.Reason)
		err = nil
	}
	return out, err
}
