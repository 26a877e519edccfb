package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// ListProposals lists the proposals that wait or have waited for a second person's approval, oldest
// first.
func (s *Service) ListProposals(ctx context.Context, req *clusterpb.ListProposalsRequest) (*clusterpb.ListProposalsResponse, error) {
	out := &clusterpb.ListProposalsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		rules := tx.ApprovalRules()
		out.Rules = &fsmpb.ApprovalRules{ListRows: rules.ListRows, MoneyMinor: rules.MoneyMinor, LapseDays: rules.LapseDays}
		for _, group := range rules.Groups {
			out.Rules.Groups = append(out.Rules.Groups, uint32(group))
		}
		v := s.visibleTo(ctx, tx)
		size := 0
		add := func(p *visible.Proposal) bool {
			shown := proposalMessage(tx, v, p)
			out.Proposals, size = append(out.Proposals, shown), size+proto.Size(shown)
			return !req.GetPaged() || size < proposalPageBytes
		}
		switch {
		case req.GetRulesOnly():
		case req.GetNumber() != 0:
			p, found := v.Proposal(req.GetNumber())
			if found {
				add(p)
			}
			if found && req.GetPaged() { // a list that is too long for one answer is read part by part
				var part proto.Message
				part, out.NextAfter = v.PartAfter(p, req.GetAfter())
				out.Proposals[0].Details = proposalDetails(part, history.ProposedSecrets(p.Proposal))
			}
		default:
			filter := visible.ProposalFilter{OnlyUndecided: req.GetOpenOnly(), After: req.GetAfter()}
			if req.GetPaged() {
				filter.MaxRead = proposalsPerPage
			}
			out.NextAfter = v.EachProposal(filter, add)
		}
		return nil
	})
	return out, err
}

func proposalMessage(tx *store.ReadTx, v *visible.View, p *visible.Proposal) *clusterpb.Proposal {
	verb, body := v.Proposed(p)
	shown := &clusterpb.Proposal{
		Number: p.Number, Group: uint32(p.Group), State: uint32(p.State), Author: p.Author, Reason: v.Read(p.Reason),
		AtMs: cluster.UnixMilli(p.At), Verb: verb, Details: proposalDetails(body, history.ProposedSecrets(p.Proposal)),
		DecidedBy: p.DecidedBy, DecidedAtMs: cluster.UnixMilli(p.DecidedAt), Code: uint32(p.Code), Obstacle: core.Obstacle(tx, p.Proposal),
	}
	if p.State == registry.ProposalWaits {
		shown.Warning = core.WarnOfLostSale(tx, body)
	}
	if core.HasLapsed(tx, p.Proposal) { // The lapse is stored only by the next tick.
		shown.State = uint32(registry.ProposalLapsed)
	}
	return shown
}

const (
	// proposalsPerPage bounds the proposals that are read for one answer.
	proposalsPerPage = 1000
	// A response takes no further proposal once its size reaches proposalPageBytes. maxDetailsBytes
	// bounds the details of one proposal. Together they stay below MaxMessageBytes.
	proposalPageBytes, maxDetailsBytes = 200 << 10, 750 << 10
)

// withPlainAmounts rewrites the amounts in a message's JSON that have a third decimal. Such an
// amount is stored as a number of 19 digits; it is rewritten in hundredths, like the other amounts.
func withPlainAmounts(details []byte) []byte {
	long := regexp.MustCompile(`(_minor": *")(-?\d{19})`)
	return long.ReplaceAllFunc(details, func(member []byte) []byte {
		parts := long.FindSubmatch(member)
		minor, _ := strconv.ParseInt(string(parts[2]), 10, 64) // protojson wrote it
		return []byte(string(parts[1]) + registry.HundredthsText(minor))
	})
}

// proposalDetails returns the body of a proposal as JSON, with a placeholder for each field that
// secrets names.
func proposalDetails(body proto.Message, secrets []string) string {
	if body == nil {
		return ""
	}
	const tooLong = `{"omitted":"%d bytes are too many to send; the console shows them"}`
	if size := proto.Size(body); size > maxDetailsBytes {
		return fmt.Sprintf(tooLong, size)
	}
	details, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(body)
	if err != nil {
		return ""
	}
	details = withPlainAmounts(details)
	if len(details) > maxDetailsBytes {
		return fmt.Sprintf(tooLong, len(details))
	}
	fields := map[string]json.RawMessage{}
	if len(secrets) == 0 || json.Unmarshal(details, &fields) != nil {
		return string(details)
	}
	for _, name := range secrets {
		fields[name] = json.RawMessage(`"(set, not shown)"`)
	}
	if details, err = json.Marshal(fields); err != nil {
		return ""
	}
	return string(details)
}
