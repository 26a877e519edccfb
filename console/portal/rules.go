package portal

import (
	"slices"
	"strconv"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
)

// ruleOfField maps a field to the catalogue key of the text for all its refusals that name no rule.
var ruleOfField = map[string]string{
	"addr": "rule.address", "hostAttr": "rule.server", "ns": "rule.server", "alg": "rule.algorithm", "digestType": "rule.digest_type", "digest": "rule.digest",
	"flags": "rule.key", "protocol": "rule.key", "pubKey": "rule.key", "dsData": "rule.signers", "keyData": "rule.signers",
}

// ruleText says in the visitor's language why a rule has refused something. A rule without a text in
// the catalogue is quoted only to those who read English.
func (v *visit) ruleText(refusal *registry.Error) string {
	switch rule := refusal.Rule; {
	case rule != nil && v.server.catalogue.Has("rule."+rule.Key) && len(rule.Values)%2 == 0:
		return v.namedRuleText(rule)
	case ruleOfField[refusal.Field] != "":
		return v.text(ruleOfField[refusal.Field])
	case v.locale().IsEnglish():
		return refusal.Reason
	}
	return v.text("rule.other")
}

// refusedValue returns a sentence with the address, name server or part of a record that a rule has
// refused, or "". A rule on the number of such values has that number as its value.
func (v *visit) refusedValue(refusal *registry.Error) string {
	isCount := refusal.Field == "dsData" || (refusal.Field == "ns" && !strings.Contains(refusal.Value, "."))
	if ruleOfField[refusal.Field] == "" || refusal.Value == "" || isCount {
		return ""
	}
	return v.text("error.value", "value", refusal.Value) + " "
}

// namedRuleText returns the text for a refusal by a named rule. It also translates the rule's
// values that are codes, such as roles and countries.
func (v *visit) namedRuleText(rule *registry.Rule) string {
	key := "rule." + rule.Key
	values := map[string]string{}
	for pair := range slices.Chunk(rule.Values, 2) {
		values[pair[0]] = pair[1]
	}
	item := values["item"]
	switch rule.Key {
	case "required_contacts":
		if item == "registrant" {
			return v.text(key, "role", v.text("role.registrant"))
		}
		return v.text(key, "role", v.roleText(registry.ContactRole(item)))
	case "required_fields":
		return v.text(key, "label", v.text("person."+item))
	case "registrant_countries":
		countries := strings.Fields(values["countries"])
		for i, code := range countries {
			countries[i] = v.locale().Country(code)
		}
		text := v.text(key, "countries", strings.Join(countries, ", "))
		if values["local_contact"] != "" {
			text += " " + v.text("rule.local_contact")
		}
		return text
	case "delegation":
		if fault := "fault." + values["fault"]; v.server.catalogue.Has(fault) {
			return v.text(key) + " " + v.text(fault, rule.Values...)
		}
	}
	return v.text(key, rule.Values...)
}

// whyUnavailable puts a refusal of policy.CheckName into words. It reveals no more than an EPP
// check does, so a name that is withheld because of a case is called reserved.
func (v *visit) whyUnavailable(tld *registry.TLD, name registry.DomainName, refusal error) string {
	if name != tld.Name && name.Parent() != tld.Name {
		return v.text("unavailable.below", "ending", "."+string(tld.Name))
	}
	switch policy.ReasonOf(refusal) {
	case policy.UnavailableRegistered:
		return v.text("unavailable.registered")
	case policy.UnavailableTLD, policy.UnavailableReserved, policy.UnavailableBlocked, policy.UnavailableReservedVariant:
		return v.text("unavailable.reserved")
	case policy.UnavailableForm, policy.UnavailableCharacters:
		return v.text("unavailable.characters")
	case policy.UnavailableShort:
		return v.text("unavailable.short", "least", strconv.Itoa(int(tld.Policy.MinLabelLength)))
	case policy.UnavailableLong:
		return v.text("unavailable.long", "most", strconv.Itoa(int(tld.Policy.MaxLabelLength)))
	case policy.UnavailableDigits:
		return v.text("unavailable.digits")
	case policy.UnavailableRekeying:
		return v.text("unavailable.later")
	case policy.UnavailableVariant:
		return v.text("unavailable.variant")
	case policy.UnavailableApplication:
		return v.text("unavailable.applied")
	case policy.UnavailableAuction:
		return v.text("unavailable.auction")
	default:
		return v.text("unavailable.launch")
	}
}

func endingsOf(tlds []*registry.TLD) string {
	var endings []string
	for _, tld := range tlds {
		endings = append(endings, "."+idn.Display(string(tld.Name)))
	}
	return strings.Join(endings, ", ")
}
