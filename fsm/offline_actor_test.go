package fsm_test

import (
	"slices"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func asOffline(c *fsmpb.Command) *fsmpb.Command {
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: "offline"}
	return c
}

// TestOfflineActor: whoever has the data directory needs no role and no second person, but only for
// the commands of a restore. A member of staff of the same name gains nothing.
func TestOfflineActor(t *testing.T) {
	w := newWorldAt(t, 5)
	w.must(`operator tld_put @tld.json`)
	for _, name := range []string{"operator", "bob"} {
		w.must(`operator person_set {"name": "` + name + `", "roles": [2, 3, 4, 5]}`)
	}
	w.must(`operator person_set {"name": "", "roles": [1]}`)
	w.must(`operator approval_rules {"groups": [8, 9]}`)
	const jump = `{"tld": "example", "beyond": 5}`
	for _, step := range []struct {
		what    string
		command *fsmpb.Command
		want    registry.Code
	}{
		{"below its level", asOffline(w.command("operator", "zone_serial_raise", jump)), registry.CodeAuthorization},
		{"raising the level", asOffline(w.command("operator", "feature_level_raise", `{"level": 6}`)), registry.CodeOK},
		{"a keeper", w.command("operator", "zone_serial_raise", jump), registry.CodeOKPending},
		{"staff named offline", w.command("as-offline", "zone_serial_raise", jump), registry.CodeAuthorization},
		{"a command of a restore", asOffline(w.command("operator", "zone_serial_raise", jump)), registry.CodeOK},
		{"another command", asOffline(w.command("operator", "approval_rules", `{"groups": []}`)), registry.CodeAuthorization},
	} {
		if result := w.apply(step.command); registry.Code(result.GetCode()) != step.want {
			t.Errorf("%s: %v, want %v", step.what, result, step.want)
		}
	}
}

// TestOfflineActorNeedsItsLevel: programs of earlier levels do not know this kind of actor.
func TestOfflineActorNeedsItsLevel(t *testing.T) {
	levels, err := fsm.NewLevels()
	if err != nil {
		t.Fatal(err)
	}
	remove := &fsmpb.Command{Body: &fsmpb.Command_NodeRemove{NodeRemove: &fsmpb.NodeRemove{NodeId: "n2"}}}
	got := []uint32{levels.Required(remove), levels.Required(asOffline(remove))}
	if want := []uint32{registry.MinFeatureLevel, registry.LevelOfflineActor}; !slices.Equal(got, want) {
		t.Errorf("levels %v, want %v", got, want)
	}
}
