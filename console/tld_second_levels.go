package console

import (
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// secondLevelsKey is the key of the row whose tick extends a change of a policy to the second levels.
const secondLevelsKey = "second-levels"

// offerSecondLevels names the second levels that a change leaves behind, and adds their changes if the user has ticked that.
func (req *request) offerSecondLevels(p *plan, old, next *registry.TLD, zones []*registry.TLD, featureLevel uint32) {
	var names, present []string
	for _, level := range document.LevelsLeftBehind(old, next, zones) {
		if own := level.OwnText(); own != "" {
			p.Notes = append(p.Notes, own+".")
		}
		if len(level.Keys) == 0 {
			continue
		}
		if level.Misfit != nil {
			p.Notes = append(p.Notes, level.String()+", and needs a change of its own: "+level.Misfit.Error()+".")
			continue
		}
		names = append(names, string(level.Present.Name))
		present = append(present, level.String())
		if !req.isTicked(secondLevelsKey) {
			continue
		}
		policy.FillLeftOut(level.Present, level.Next)
		put := &fsmpb.TLDPut{Name: string(level.Present.Name), Roid: randomROIDPart(), Policy: core.PolicyToProto(&level.Next.Policy)}
		if featureLevel >= registry.LevelTLDRevision {
			put.ExpectedRevision = new(level.Present.Revision)
		}
		p.Commands = append(p.Commands, &fsmpb.Command{Reason: level.Reason(req.reason()), Body: &fsmpb.Command_TldPut{TldPut: put}})
	}
	if len(names) == 0 {
		return
	}
	p.StartsUnticked = true
	p.Rows = append(p.Rows, difference{
		Key: secondLevelsKey, Subject: "Change the second levels too", Before: strings.Join(present, "; "), After: "The new values, if ticked",
	})
	if req.isTicked(secondLevelsKey) {
		p.Done = "The policies of " + string(old.Name) + ", " + strings.Join(names, ", ") + " are in force."
		p.Lines = []string{req.reasoned("tld", "apply", "-f", string(old.Name)+".toml", "--second-levels")}
	}
}
