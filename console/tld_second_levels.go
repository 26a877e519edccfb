package console

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/admin/labellist"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

// The keys of the rows whose ticks decide which part of a change reaches the second levels.
const (
	secondLevelsKey = "second-levels"
	keepServersKey  = "keep-servers"
)

// offerSecondLevels names the second levels that have the old value of a changed setting, and adds their changes to the plan.
func (req *request) offerSecondLevels(p *plan, old, next *registry.TLD, zones []*registry.TLD, featureLevel uint32) {
	describeSecondLevels(p, old, next, zones)
	reach := document.Reach{Vital: !req.isTicked(keepServersKey), Others: req.isTicked(secondLevelsKey)}
	withVitalOnly := document.LevelsLeftBehind(old, next, zones, document.Reach{Vital: reach.Vital})
	var names []string
	for _, level := range document.LevelsLeftBehind(old, next, zones, reach) {
		at := slices.IndexFunc(withVitalOnly, func(l document.LeftBehind) bool { return l.Present == level.Present })
		if level.Misfit != nil && at >= 0 {
			level = withVitalOnly[at]
		}
		if level.Next == nil {
			continue
		}
		names = append(names, string(level.Present.Name))
		policy.FillLeftOut(level.Present, level.Next)
		put := &fsmpb.TLDPut{Name: string(level.Present.Name), Roid: randomROIDPart(), Policy: core.PolicyToProto(&level.Next.Policy)}
		if featureLevel >= registry.LevelTLDRevision {
			put.ExpectedRevision = new(level.Present.Revision)
		}
		p.Commands = append(p.Commands, &fsmpb.Command{Reason: level.Reason(req.reason()), Body: &fsmpb.Command_TldPut{TldPut: put}})
	}
	if len(names) > 0 {
		p.Done = "The policies of " + string(old.Name) + ", " + strings.Join(names, ", ") + " are in force."
	}
	switch {
	case reach.Others:
		p.Lines = []string{req.reasoned("tld", "apply", "-f", string(old.Name)+".toml", "--second-levels")}
	case !reach.Vital:
		p.Lines = []string{req.reasoned("tld", "apply", "-f", string(old.Name)+".toml", "--without-second-levels")}
	}
}

// describeSecondLevels adds the notes and rows about second levels, which are the same whatever is ticked.
func describeSecondLevels(p *plan, old, next *registry.TLD, zones []*registry.TLD) {
	var moving, behind []string
	vital := ""
	for _, level := range document.LevelsLeftBehind(old, next, zones, document.Reach{Vital: true}) {
		if level.Misfit != nil {
			p.Warnings = append(p.Warnings, p.asMessages("Warning: "+level.HasOld(level.Taken)+", and needs a change of its own: "+level.Misfit.Error()+".")...)
		} else if level.Next != nil {
			moving = append(moving, string(level.Present.Name))
			vital = level.VitalText()
		}
	}
	for _, level := range document.LevelsLeftBehind(old, next, zones, document.Reach{Others: true}) {
		if own := level.OwnText(); own != "" {
			p.Notes = append(p.Notes, p.asMessages(own+".")...)
		}
		if level.Misfit != nil {
			p.Notes = append(p.Notes, p.asMessages(level.HasOld(level.Taken)+", and needs a change of its own: "+level.Misfit.Error()+".")...)
		} else if level.Next != nil {
			behind = append(behind, level.HasOld(level.Taken))
		}
	}
	p.StartsUnticked = true
	if len(moving) > 0 {
		p.Notes = append(p.Notes, p.asMessages("The new "+vital+" also hold for "+strings.Join(moving, ", ")+".")...)
		p.Rows = append(p.Rows, difference{
			Key: keepServersKey, Subject: "Leave the second levels at the old " + vital, After: "No change of their " + vital + ", if ticked",
		})
	}
	if len(behind) > 0 {
		p.Rows = append(p.Rows, difference{
			Key: secondLevelsKey, Subject: "Change the second levels too", Before: strings.Join(behind, "; "), After: "The new values, if ticked",
		})
	}
}

// readReservedNames returns the loaded list of a TLD by class.
func (req *request) readReservedNames(tld registry.DomainName) (map[registry.ReservedClass][]string, error) {
	labels := map[registry.ReservedClass][]string{}
	request := &clusterpb.ListLabelsRequest{Tld: string(tld), Reserved: true}
	for {
		page, err := req.admin.ListLabels(req.ctx, request)
		if err != nil {
			return nil, err
		}
		for _, entry := range page.GetNames() {
			class := registry.ClassReserved
			if entry.GetClass() == registry.ClassBlocked.String() {
				class = registry.ClassBlocked
			}
			labels[class] = append(labels[class], entry.GetLabel())
			request.After = entry.GetLabel()
		}
		if !page.GetMore() {
			return labels, nil
		}
	}
}

// copyReservedNames adds to the plan of a new second level the loaded reserved names of its parent.
// A level that waits for a second person does not exist yet, and so cannot get them.
func (req *request) copyReservedNames(p *plan, level registry.DomainName, waits bool) error {
	parent, err := req.parentOf(level)
	if err != nil || parent == nil {
		return err
	}
	labels, err := req.readReservedNames(parent.Name)
	if err != nil || len(labels) == 0 {
		return err
	}
	line := req.reasoned("reserved", "load", "--from-tld", string(level.Parent()), "--tld", string(level))
	if waits {
		warning := fmt.Sprintf("Warning: once %s is approved, it needs the reserved names of %s: %s", level, level.Parent(), line)
		p.Warnings = append(p.Warnings, p.asMessages(warning)...)
		return nil
	}
	for _, class := range []registry.ReservedClass{registry.ClassBlocked, registry.ClassReserved} {
		for from, to := range labellist.Batches(len(labels[class])) {
			load := &fsmpb.ReservedLoad{Tld: string(level), Labels: labels[class][from:to], Class: uint32(class)}
			p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: load}})
		}
	}
	p.Lines = append(p.Lines, line)
	p.Notes = append(p.Notes, fmt.Sprintf("It gets a copy of the loaded list of reserved names of %s.", level.Parent()))
	return nil
}
