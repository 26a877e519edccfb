package migration_test

import (
	"fmt"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

func TestImportAfterARestoreKeepsErasures(t *testing.T) {
	tables := func(t *testing.T, email, updatedAt string) *migration.Tables {
		return &migration.Tables{
			Domains: writeFile(t, "domains.csv", "name,registrant,sponsor,expires_at\na.example,ada,registrar-a,2030-02-01\n"),
			Contacts: writeFile(t, "contacts.csv", "id,roid,name_int,email,updated_at,sponsor,city_int,country_code_int\n"+
				"ada,C1-OLD,Ada,"+email+","+updatedAt+",registrar-a,Bern,CH\njane,C2-OLD,Jane,jane@b.test,,registrar-a,Bern,CH\n"),
		}
	}
	for _, follows := range []bool{false, true} {
		t.Run(fmt.Sprint("following ", follows), func(t *testing.T) {
			w := newWorld(t, date(lifeBegins))
			if follows {
				w = newFollower(t, date(lifeBegins))
			}
			for roid, field := range map[registry.ROID]registry.PersonalField{"C1-OLD": "email", "C2-OLD": registry.AllFields} {
				e := &registry.Erasure{ROID: roid, At: w.now(), Fields: []registry.ErasedField{{Field: field, Before: registry.LogPlace{Index: 1 << 20}}}}
				repeat := &fsmpb.Command_ErasureRepeat{ErasureRepeat: &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(e)}}
				want(t, "<nil>", fsm.ResultError(w.Apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE}, Body: repeat})[0]))
			}
			w.pass(w.now().AddDate(0, 0, 2))
			for range 2 {
				w.take(tables(t, "old@b.test", ""), migration.Options{}, "without its values in email", "erased here")
				want(t, registry.ErasedEmail+" Ada ada", w.contact("ada").Email, w.contact("ada").Postal[0].Name, w.domain("a.example").Registrant)
			}
			w.take(tables(t, "new@b.test", w.now().Format("2006-01-02")), migration.Options{})
			want(t, "new@b.test", w.contact("ada").Email)
			w.View(func(tx *store.ReadTx) { want(t, "true", tx.FirstVersionOf("C2-OLD") == nil) })
			w.wantSound()
		})
	}
}
