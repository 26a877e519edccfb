package sandbox

import (
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/argon2id"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// playMoneyMinor is the initial balance of both registrars of a test registry.
const playMoneyMinor int64 = 100_000_00

func operator() *fsmpb.Actor {
	return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "test"}
}
func system() *fsmpb.Actor { return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "test"} }

// partnerID returns the id of a test registry's second registrar, which is there for trying out
// transfers.
func partnerID(id registry.RegistrarID) registry.RegistrarID {
	if id == "partner" {
		return "partner2"
	}
	return "partner"
}

// firstCommands returns the marshalled commands that set up a test registry, with the real
// registry's time and the owner's TLDs. No object and no secret is copied from the real registry.
func firstCommands(tx *store.ReadTx, owner *registry.Registrar, password string) ([][]byte, error) {
	commands := []*fsmpb.Command{{Actor: system(), Body: &fsmpb.Command_ClusterInit{ClusterInit: &fsmpb.ClusterInit{
		ClusterId: "test-registry", ClockMode: uint32(registry.ClockManual), ClockStartMs: tx.Now().UnixMilli(), FeatureLevel: tx.FeatureLevel(),
		FirstNode: &fsmpb.Node{Id: "test", Role: uint32(registry.RoleVoter)},
	}}}}
	var tlds, thin []string
	for i, name := range owner.TLDs {
		tld, found := tx.TLD(name)
		if !found {
			continue
		}
		rules := tld.Policy
		rules.Approval = registry.StaffApproval{} // there is no staff to agree
		rules.Escrow = nil                        // nobody gets deposits of it
		rules.Promotions = policy.PromotionsFor(&rules, owner.ID, tx.Now())
		tlds = append(tlds, string(name))
		if slices.Contains(owner.ThinTLDs, name) {
			thin = append(thin, string(name))
		}
		commands = append(commands, &fsmpb.Command{Actor: operator(), Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
			Name: string(name), Roid: "T" + strconv.Itoa(i), Policy: core.PolicyToProto(&rules),
		}}})
	}
	hash := argon2id.New(password)
	for i, id := range []registry.RegistrarID{owner.ID, partnerID(owner.ID)} {
		commands = append(commands, &fsmpb.Command{Actor: operator(), Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
			Id: string(id), Name: string(id), Roid: "R" + strconv.Itoa(i), PasswordHash: hash, ThinTlds: thin,
			Currency: owner.Currency, OpeningDepositMinor: playMoneyMinor,
		}}})
		for _, a := range owner.OtherAccounts {
			commands = append(commands, &fsmpb.Command{Actor: operator(), Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{
				Id: string(id), AddCurrencies: []string{a.Currency}, AccountCurrency: a.Currency, DepositMinor: new(playMoneyMinor),
			}}})
		}
		commands = append(commands,
			&fsmpb.Command{Actor: operator(), Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: string(id), AddTlds: tlds}}})
	}
	encoded := make([][]byte, len(commands))
	for i, command := range commands {
		var err error
		if encoded[i], err = proto.Marshal(command); err != nil {
			return nil, err
		}
	}
	return encoded, nil
}
