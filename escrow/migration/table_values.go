package migration

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"cadastre/registry"
)

// foldValue returns the same text for values that differ only in case, Unicode normal form or
// surrounding spaces.
func foldValue(value string) string {
	return norm.NFC.String(cases.Fold().String(norm.NFD.String(printable(value))))
}

// takeValues stores the translations in the section [values.FIELD] of the map.
func (w *tableMap) takeValues(field string, section any) error {
	pairs, isSection := section.(map[string]any)
	if !isSection || !canMap(0, field) {
		return errors.New("want a section that is named after a field, such as [values.kind]; see: cadastre import csv --help")
	}
	w.values[field] = map[string]string{}
	for _, theirs := range slices.Sorted(maps.Keys(pairs)) {
		ours, isText := pairs[theirs].(string)
		if !isText || !isFilled(theirs) {
			return fmt.Errorf(`%q: write "theirs" = "ours", both in quotes; empty cells are not translated`, theirs)
		}
		if other, found := w.values[field][foldValue(theirs)]; found && other != ours {
			return fmt.Errorf("%q has two translations, since case and Unicode form do not count: remove one", theirs)
		}
		w.values[field][foldValue(theirs)] = ours
	}
	return nil
}

// translateValue returns the map's translation of a whole cell, or else the cell. It tries the
// section with the full name of the column's field first, such as registrant_city_loc, and then the
// more general sections, down to city.
func (w *tableMap) translateValue(prefix, field, cell string) string {
	if len(w.values) == 0 {
		return cell
	}
	anyForm := withoutPostalForm(field)
	for _, section := range []string{prefix + field, prefix + anyForm, field, anyForm} {
		if w.values[section] == nil {
			continue
		}
		ours, found := w.values[section][foldValue(cell)]
		if found {
			return ours
		}
	}
	return cell
}

// withoutPostalForm returns the field city for city_int and city_loc.
func withoutPostalForm(field string) string {
	return strings.TrimSuffix(strings.TrimSuffix(field, "_int"), "_loc")
}

// countries returns those in the addresses of a contact or a registrar.
func (r *record) countries() []string {
	countries := []string{r.GetRegistrar().GetPublic().GetCountryCode()}
	for _, p := range r.GetContact().GetPostal() {
		// a longer code gets the contact refused anyway, and should not count against its numbers
		if len(p.GetCountryCode()) <= 2 {
			countries = append(countries, p.GetCountryCode())
		}
	}
	return slices.Compact(slices.DeleteFunc(countries, func(c string) bool { return c == "" }))
}

// country returns the one country of all addresses, the default one if they have none, and "" if they differ.
func (r *record) country(defaults map[string]string) string {
	switch countries := r.countries(); len(countries) {
	case 0:
		return defaults["country_code"]
	case 1:
		return countries[0]
	default:
		return ""
	}
}

// isDomestic reports whether no address of a contact or registrar is outside the default country.
func (r *record) isDomestic(defaults map[string]string) bool {
	return !slices.ContainsFunc(r.countries(), func(c string) bool { return c != defaults["country_code"] })
}

// wholeIdentity adds the default type and country to the bare number of a domestic contact.
func (w *tableMap) wholeIdentity(r *record, number string) string {
	numberType := w.defaults["identity_type"]
	if own := w.defaults["organisation_identity_type"]; own != "" && r.GetContact().GetKind() == string(registry.ContactOrganisation) {
		numberType = own
	}
	if number == "" || numberType == "" || strings.Contains(number, ":") || !r.isDomestic(w.defaults) {
		return number
	}
	return numberType + ":" + w.defaults["country_code"] + ":" + number
}

// wholePhone adds the default calling code to a national number. Countries differ in what leading
// zeros mean, so such a number stays as it is unless the map explains its zero.
// doubt says why the result may be wrong.
func (m *importer) wholePhone(r *record, number string) (whole, doubt string) {
	code := m.defaults["calling_code"]
	lengths := strings.Fields(m.defaults["phone_digits"])
	trunk, hasTrunk := m.defaults["trunk_prefix"]
	national := strings.TrimSpace(strings.ReplaceAll(strings.ReplaceAll(number, "(", ""), ")", " "))
	if code == "" || !r.isDomestic(m.defaults) || strings.HasPrefix(national, "00") || (!hasTrunk && strings.HasPrefix(national, "0")) {
		return number, ""
	}
	whole = "+" + code + " " + strings.TrimPrefix(national, trunk)
	parsed, err := registry.ParsePhoneNumber(whole)
	fits := func(digits string) bool { return slices.Contains(lengths, strconv.Itoa(len(digits))) }
	switch _, digits, _ := strings.Cut(parsed, "."); {
	case err != nil:
		return number, ""
	case !fits(digits) && strings.HasPrefix(digits, code) && fits(digits[len(code):]): // only the + is missing
		return "+" + code + " " + digits[len(code):], ""
	case len(lengths) > 0 && !fits(digits):
		return whole, "its length is not among the phone_digits of the map"
	case len(lengths) == 1: // a missing or doubled code would have changed the length
	case strings.HasPrefix(national, code) && trunk != code:
		return whole, "check that it did not have the calling code already"
	case !strings.HasPrefix(national, trunk):
		return whole, "it has no trunk prefix, so its area code may be missing"
	}
	return whole, ""
}
