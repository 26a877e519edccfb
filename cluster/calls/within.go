package calls

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// within holds the checks that keep callers to their part of the registry. If the limit for a kind
// of caller is nil, those callers are refused.
type within struct {
	// registrar is for a registrar's people, and tlds for staff whose roles are for some TLDs only.
	registrar, tlds limit
}

// limit refuses a request that reaches beyond what the caller may see. It may narrow the request.
type limit func(tx *store.ReadTx, caller *registry.Person, request any) error

// RequireWithin refuses a request that reaches beyond the caller's registrar or TLDs. If a
// registrar's user names no registrar, it may fill in their registrar.
func (r Row) RequireWithin(tx *store.ReadTx, caller *registry.Person, request any) error {
	check := r.within.registrar
	if caller.Registrar == "" {
		if len(caller.TLDs) == 0 {
			return nil
		}
		check = r.within.tlds
	}
	if check == nil {
		return refuse("role", caller.Name, "this call is not limited to the part of the registry that "+caller.Name+" may see")
	}
	return check(tx, caller, request)
}

func refuse(name, value, reason string) error {
	return &registry.Error{Code: registry.CodeAuthorization, Field: name, Value: value, Reason: reason}
}

// byHandler returns a limit that lets every request pass. Its argument is not used; it tells the
// reader of the row why that is safe.
func byHandler(string) limit {
	return func(*store.ReadTx, *registry.Person, any) error { return nil }
}

// bothByHandler is byHandler for a registrar's people and for staff of some TLDs.
func bothByHandler(why string) within { return within{registrar: byHandler(why), tlds: byHandler(why)} }

// limitOf makes a limit for one type of request.
func limitOf[R any](check func(*store.ReadTx, *registry.Person, *R) error) limit {
	return func(tx *store.ReadTx, caller *registry.Person, request any) error {
		typed, isTyped := request.(*R)
		if !isTyped {
			return &registry.Error{Code: registry.CodeInternal, Field: "request", Reason: "the row of this call reads the request of another call"}
		}
		return check(tx, caller, typed)
	}
}

// namesOwnRegistrar is for a request that has to name the caller's registrar.
func namesOwnRegistrar[R any](get func(*R) string) limit {
	return limitOf(func(_ *store.ReadTx, caller *registry.Person, request *R) error {
		return requireOwnRegistrar(caller, get(request))
	})
}

// ownRegistrar is namesOwnRegistrar, but fills in the caller's registrar if the request names none.
func ownRegistrar[R any](id func(*R) *string) limit {
	return limitOf(func(_ *store.ReadTx, caller *registry.Person, request *R) error {
		*id(request) = cmp.Or(*id(request), string(caller.Registrar))
		return requireOwnRegistrar(caller, *id(request))
	})
}

func requireOwnRegistrar(caller *registry.Person, requested string) error {
	if requested != string(caller.Registrar) {
		return refuse("registrar", requested, "you may see only the data of "+string(caller.Registrar))
	}
	return nil
}

// inOwnTLD is for a request that names a TLD, or something below one.
func inOwnTLD[R any](get func(*R) string) limit {
	return limitOf(func(tx *store.ReadTx, caller *registry.Person, request *R) error {
		return requireOwnTLD(tx, caller, get(request))
	})
}

func requireOwnTLD(tx *store.ReadTx, caller *registry.Person, requested string) error {
	name := registry.DomainName(strings.ToLower(strings.TrimSuffix(requested, ".")))
	tld, found := tx.TLD(name)
	if !found {
		tld, found = tx.TLDOf(name)
	}
	if !found || !slices.Contains(caller.TLDs, tld.Name) {
		return refuse("tld", requested, caller.Name+" sees some TLDs only: name one of them, or something below it")
	}
	return nil
}

// byParameters is for a list that is filtered by the parameters "registrar" and "tld".
func byParameters[R any](parameters func(*R) *[]*clusterpb.ListParameter) within {
	return within{
		registrar: limitOf(func(_ *store.ReadTx, caller *registry.Person, request *R) error {
			all := parameters(request)
			requested := lastParameter(*all, "registrar", string(caller.Registrar))
			*all = append(*all, &clusterpb.ListParameter{Name: "registrar", Value: requested})
			return requireOwnRegistrar(caller, requested)
		}),
		tlds: inOwnTLD(func(request *R) string {
			typed := lastParameter(*parameters(request), "tld", "")
			if tld, err := registry.ParseTypedName(typed); err == nil { // as the list's filter reads it
				return string(tld)
			}
			return typed
		}),
	}
}

// lastParameter returns the value that counts if a parameter is given several times.
func lastParameter(parameters []*clusterpb.ListParameter, name, otherwise string) string {
	for _, p := range slices.Backward(parameters) {
		if p.GetName() == name {
			return p.GetValue()
		}
	}
	return otherwise
}

// requireOwnObject limits ReadObject to the objects in the caller's TLDs. It also admits a contact
// that a name in those TLDs uses, because staff have to see the contacts that they verify.
func requireOwnObject(tx *store.ReadTx, caller *registry.Person, request *clusterpb.ReadObjectRequest) error {
	if request.GetKind() != uint32(registry.KindContact) {
		return requireOwnTLD(tx, caller, request.GetName())
	}
	if isOwn, _ := core.ContactReach(tx, registry.ContactID(request.GetName()), caller.TLDs); !isOwn || tx.FeatureLevel() < registry.LevelRecordedLooks {
		return refuse("tld", request.GetName(), caller.Name+" sees some TLDs only, and no name in them uses this contact")
	}
	return nil
}

func requireOwnMail(_ *store.ReadTx, caller *registry.Person, request *clusterpb.MailSettingsRequest) error {
	if own := string(registry.StaffRecipient(caller.Name)); request.GetRecipient() != own {
		return refuse("recipient", request.GetRecipient(), caller.Name+" sees some TLDs only, and so only the settings of "+own)
	}
	return nil
}
