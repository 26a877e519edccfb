package fsm

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A proposal keeps the version of what it is about, and is void once that is another. Versions are
// stored, so their form must not change.

// noObject is the version of what does not exist.
const noObject = "none"

// baseVersion names the version of what a command is about, "" for a command that is never held.
func baseVersion(tx *store.ReadTx, command *fsmpb.Command) string {
	if tx.FeatureLevel() < registry.LevelProposalLife {
		return versionAtLevel5(tx, command)
	}
	if version := billingVersion(tx, command); version != "" {
		return version
	}
	subject := commandSubject(command)
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_PersonSet:
		return tx.PersonDigest(registry.RegistrarID(c.PersonSet.GetRegistrar()), subject)
	case *fsmpb.Command_PersonRemove:
		return tx.PersonDigest(registry.RegistrarID(c.PersonRemove.GetRegistrar()), subject)
	case *fsmpb.Command_ApiTokenCreate:
		return tx.PersonDigest(registry.RegistrarID(c.ApiTokenCreate.GetRegistrar()), subject)
	case *fsmpb.Command_ApprovalRules:
		return tx.ApprovalRulesDigest()
	case *fsmpb.Command_TmchAuthority:
		return versionOfAuthority(tx)
	case *fsmpb.Command_RetentionSet:
		return versionOfRetention(tx)
	case *fsmpb.Command_ContactErase:
		roid, _ := contactToErase(tx, c.ContactErase) // none is a version too
		return lastVersionOf(tx, roid)
	case *fsmpb.Command_CaseOpen:
		return versionOfMeasures(tx, subject)
	case *fsmpb.Command_CaseRelease:
		if release := c.CaseRelease; !release.GetLock() && !release.GetHold() && !release.GetRedirect() {
			return versionOfMeasures(tx, subject)
		}
	}
	if roid, hasHistory := roidOfSubject(tx, command); hasHistory {
		if roid != "" && isPureDeposit(command.GetRegistrarUpdate()) {
			return string(roid)
		}
		return lastVersionOf(tx, roid)
	}
	return versionInTLD(tx, command)
}

// isPureDeposit reports whether the update only books money. That depends on who the registrar is,
// and on nothing else about it.
func isPureDeposit(c *fsmpb.RegistrarUpdate) bool {
	return c.GetDepositMinor() != 0 && proto.Equal(c, &fsmpb.RegistrarUpdate{Id: c.GetId(), DepositMinor: c.DepositMinor, DepositReference: c.GetDepositReference(), AccountCurrency: c.GetAccountCurrency()})
}

// roidOfSubject returns the object that a command names, "" if there is none of the name. It
// reports false if the command is not about one object that has a history.
func roidOfSubject(tx *store.ReadTx, command *fsmpb.Command) (roid registry.ROID, hasHistory bool) {
	name := commandSubject(command)
	if strings.HasSuffix(Verb(command), "_import") {
		return "", false
	}
	switch kind, _, _ := strings.Cut(Verb(command), "_"); kind {
	case "domain":
		if d, found := tx.Domain(registry.DomainName(name)); found {
			roid = d.ROID
		}
	case "host":
		if h, found := tx.Host(registry.DomainName(name)); found {
			roid = h.ROID
		}
	case "contact":
		if c, found := tx.Contact(registry.ContactID(name)); found {
			roid = c.ROID
		}
	case "org":
		if o, found := tx.Org(registry.OrgID(name)); found {
			roid = o.ROID
		}
	case "registrar":
		if g, found := tx.Registrar(registry.RegistrarID(name)); found {
			roid = g.ROID
		}
	case "tld":
		if t, found := tx.TLD(registry.DomainName(name)); found {
			roid = t.ROID
		}
	case "case": // or it would reach names and measures that came while it waited
		roid = store.CaseROID(name)
	case "launch":
		roid = registry.ROID(command.GetLaunchApplicationDecide().GetApplicationId())
	default:
		return "", false
	}
	return roid, true
}

func lastVersionOf(tx *store.ReadTx, roid registry.ROID) string {
	if roid == "" {
		return noObject
	}
	version := string(roid)
	tx.HistoryBack(roid, func(v *store.Version) bool {
		version = fmt.Sprintf("%s %d.%d", roid, v.Index, v.InEntry)
		return false
	})
	return version
}

// versionOfMeasures leaves out the names of the case: a long list of them comes in several
// proposals, which must not make each other void.
func versionOfMeasures(tx *store.ReadTx, id string) string {
	file, found := tx.CaseFile(id)
	if !found {
		return noObject
	}
	var redirectedAtMs int64
	if file.Redirect != nil {
		redirectedAtMs = file.Redirect.At.UnixMilli()
	}
	return fmt.Sprintf("%s %t %t %t %t %d", store.CaseROID(id), file.ClosedAt.IsZero(), file.Locks, file.Holds, file.Renews, redirectedAtMs)
}

// versionInTLD is for commands about the lists or keys of a TLD. A part of a list depends on its
// own labels only.
func versionInTLD(tx *store.ReadTx, command *fsmpb.Command) string {
	tld, _ := tldOf(tx, command)
	switch c := command.GetBody().(type) {
	case *fsmpb.Command_PremiumLoad:
		var labels []string
		for _, name := range c.PremiumLoad.GetNames() {
			labels = append(labels, name.GetLabel())
		}
		return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, labels)
	case *fsmpb.Command_PremiumRemove:
		return identityOfTLD(tx, tld) + tx.PremiumDigest(tld, c.PremiumRemove.GetLabels())
	case *fsmpb.Command_ReservedLoad:
		return identityOfTLD(tx, tld) + tx.ReservedDigest(tld, c.ReservedLoad.GetLabels())
	case *fsmpb.Command_ReservedRemove:
		return identityOfTLD(tx, tld) + tx.ReservedDigest(tld, c.ReservedRemove.GetLabels())
	}
	if strings.HasPrefix(Verb(command), "zone_") {
		return versionOfKeys(tx, tld)
	}
	return ""
}

// identityOfTLD tells a TLD from a later one of the same name.
func identityOfTLD(tx *store.ReadTx, name registry.DomainName) string {
	if tld, found := tx.TLD(name); found {
		return string(tld.ROID) + "/"
	}
	return noObject
}

// versionOfKeys changes when a zone gets or loses a key. The states of keys change by themselves.
func versionOfKeys(tx *store.ReadTx, tld registry.DomainName) string {
	parts := []string{identityOfTLD(tx, tld)}
	for _, key := range tx.ZoneKeys(tld) {
		parts = append(parts, key.ID)
	}
	return strings.Join(parts, " ")
}

// versionOfCall names the version of the node or the keys that a call is about, "" for other calls.
func versionOfCall(tx *store.ReadTx, p *registry.Proposal) string {
	switch {
	case p.TLD != "":
		return versionOfKeys(tx, p.TLD)
	case p.NodeID == "":
		return ""
	}
	node, found := tx.Node(p.NodeID)
	if !found {
		return noObject
	}
	return fmt.Sprintf("node/%s %d", node.ID, node.JoinedAt.UnixMilli())
}
