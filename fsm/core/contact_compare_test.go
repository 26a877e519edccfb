package core

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

// ownFields are the parts of a contact in which a copy differs from its original. copyContact sets
// each of them anew, and copies all others.
func ownFields() []string {
	return []string{"Provenance", "ID", "AuthInfo", "Transfer", "Orgs", "IsCopy", "HasUnconfirmedEmail", "AcceptedTerms"}
}

// checkOfField says which check ends when a part of a contact's data changes, "" for none.
func checkOfField() map[string]registry.CheckedField {
	return map[string]registry.CheckedField{
		"Postal.Name": registry.CheckedName, "Postal.Organization": registry.CheckedName,
		"Kind": registry.CheckedName, "Identity": registry.CheckedName,
		"Postal.Street": registry.CheckedAddress, "Postal.City": registry.CheckedAddress, "Postal.StateProvince": registry.CheckedAddress,
		"Postal.PostalCode": registry.CheckedAddress, "Postal.CountryCode": registry.CheckedAddress,
		"Email": registry.CheckedEmail, "AdditionalEmail.Address": registry.CheckedEmail,
		"Voice":       registry.CheckedPhone,
		"Postal.Type": "", "Fax": "", "Disclose": "", "Statuses": "", "AdditionalEmail.Primary": "",
	}
}

// contactChangedIn returns a contact with a value in every field, and the paths of those fields,
// such as Postal.Name. The value at the given path differs from the usual one.
func contactChangedIn(changed string) (c *registry.Contact, paths []string) {
	var fill func(path string, v reflect.Value)
	fill = func(path string, v reflect.Value) {
		n := int64(1)
		if path == changed {
			n = 2
		}
		switch {
		case v.Type() == reflect.TypeFor[time.Time]():
			v.Set(reflect.ValueOf(time.Unix(n, 0)))
		case v.Type() == reflect.TypeFor[registry.Status]():
			v.Set(reflect.ValueOf([]registry.Status{registry.StatusServerDeleteProhibited, registry.StatusServerUpdateProhibited}[n-1]))
		case v.Kind() == reflect.Struct:
			for field, value := range v.Fields() {
				fill(strings.TrimPrefix(path+"."+field.Name, "."), value)
			}
			return
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			fill(path, v.Elem())
			return
		case v.Kind() == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fill(path, v.Index(0))
			return
		case v.Kind() == reflect.Array:
			fill(path, v.Index(0))
			return
		case v.Kind() == reflect.String:
			v.SetString(path + strings.Repeat("x", int(n)))
		case v.Kind() == reflect.Bool:
			v.SetBool(n == 1)
		case v.CanInt():
			v.SetInt(n)
		default:
			v.SetUint(uint64(n))
		}
		paths = append(paths, path)
	}
	c = &registry.Contact{}
	fill("", reflect.ValueOf(c).Elem())
	return c, paths
}

func TestEveryFieldOfAContactIsCompared(t *testing.T) {
	usual, paths := contactChangedIn("")
	for _, path := range paths {
		other, _ := contactChangedIn(path)
		top, _, _ := strings.Cut(path, ".")
		isData := !hasSameData(usual, other)
		if isCompared := isData || !hasSameChecks(usual, other); isCompared == slices.Contains(ownFields(), top) {
			t.Errorf("%s: compare it in hasSameData or hasSameChecks, or else reset it in copyContact and add it to ownFields", path)
		}
		ends, isListed := checkOfField()[path]
		if !isListed {
			ends, isListed = checkOfField()[top]
		}
		if isData && !isListed {
			t.Errorf("%s: say in checkOfField which check a change of it ends", path)
		}
		for _, field := range registry.CheckedFields() {
			if keepsField(usual, other, field) == (field == ends) {
				t.Errorf("%s: keepsField and checkOfField differ on whether a change ends the check of the %s", path, field)
			}
			keepsMailbox := path == "Email" // the additional address is the primary one
			if field == ends && repeatsValue(usual, other, field) != keepsMailbox {
				t.Errorf("%s: repeatsValue misjudges whether a wrong %s was corrected", path, field)
			}
		}
	}
}
