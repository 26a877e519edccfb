package core

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// policyFields are those of a registrar's update that are not about its money.
const policyFields = `name email url iana_id password_hash add_certificate_sha256 remove_certificate_sha256 add_tlds remove_tlds state
	add_sources remove_sources add_thin_tlds remove_thin_tlds query_rate transform_rate disable change_limit no_automation public add_own_certificates
	issued_certificates from_anywhere`

// TestEachFieldOfAnUpdateHasItsRole fails for a new field until someone has decided whose it is.
func TestEachFieldOfAnUpdateHasItsRole(t *testing.T) {
	fields := (&fsmpb.RegistrarUpdate{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		field, update := fields.Get(i), &fsmpb.RegistrarUpdate{}
		setToSomething(update.ProtoReflect(), field)
		name, want := string(field.Name()), []registry.PersonRole{registry.FinanceRole}
		switch {
		case name == "house":
			want = []registry.PersonRole{registry.PolicyRole, registry.FinanceRole}
		case name == "id" || slices.Contains(strings.Fields(policyFields), name):
			want = []registry.PersonRole{registry.PolicyRole}
		}
		if got := rolesForUpdate(NewRules().Lookup(&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}})); !slices.Equal(got, want) {
			t.Errorf("%s needs %v, want %v: name it in rolesForUpdate if it is about money, and else in policyFields", name, got, want)
		}
		if update.DepositMinor = new(int64(1)); strings.HasPrefix(name, "deposit_") && !isPureDeposit(update) {
			t.Errorf("%s belongs to a payment: name it in isPureDeposit", name)
		}
	}
}

func setToSomething(m protoreflect.Message, field protoreflect.FieldDescriptor) {
	switch {
	case field.IsList():
		list := m.Mutable(field).List()
		list.Append(list.NewElement())
	case field.HasPresence():
		m.Set(field, m.NewField(field))
	default:
		m.Set(field, map[protoreflect.Kind]protoreflect.Value{
			protoreflect.StringKind: protoreflect.ValueOfString("x"), protoreflect.BoolKind: protoreflect.ValueOfBool(true),
			protoreflect.Uint32Kind: protoreflect.ValueOfUint32(1), protoreflect.Uint64Kind: protoreflect.ValueOfUint64(1),
			protoreflect.Int64Kind: protoreflect.ValueOfInt64(1),
		}[field.Kind()])
	}
}
