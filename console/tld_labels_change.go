package console

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/labellist"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

func formatPrices(class string, create, renew, restore money.Amount, currency string) string {
	return fmt.Sprintf("%s: %s, renewal %s, restore %s", cmp.Or(class, "Usual"),
		formatAmount(create, currency), formatAmount(renew, currency), formatAmount(restore, currency))
}

// describe describes the current setting of a label.
func (k labelKind) describe(tx *store.ReadTx, tld *registry.TLD, label string) string {
	if k == premiumLabels {
		p := policy.PricesOfNew(tx, tld, registry.DomainName(label)+"."+tld.Name, tx.Now())
		return formatPrices(p.Class, p.CreatePrice(1), p.RenewPrice(1), p.RestorePrice(), tld.Policy.Currency)
	}
	return describeClass(policy.ReservedClassOf(tx, tx.FeatureLevel(), tld, label))
}

func describeClass(class registry.ReservedClass) string {
	if class == registry.NotReserved {
		return "Open to all"
	}
	return upperFirst(class.String())
}

func (k labelKind) isListed(tx *store.ReadTx, tld *registry.TLD, label string) bool {
	if k == reservedLabels {
		return tx.IsReserved(tld.Name, label)
	}
	_, found := tx.PremiumName(tld.Name, label)
	return found
}

func (k labelKind) load(req *request) (*change, error) {
	var levels []string
	tld, err := req.viewTLD(func(tx *store.ReadTx, tld *registry.TLD) error {
		if k == reservedLabels && tx.FeatureLevel() >= registry.LevelReachesSecondLevels {
			levels = listLevels(req.ownTLDs(tx), tld.Name)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	form := "A label or a pattern a line, or a table with the column label. In a pattern such as bank* or ??, * stands for any number of characters and ? for one"
	if k == premiumLabels {
		form = "label,class,create,renew,restore, such as gold,tier-1,500.00,500.00,80.00"
	}
	h := head{Title: "Add " + string(k) + " names", Crumbs: tldCrumbs(tld), Subtitle: "Labels that you do not name stay as they are: nothing is removed."}
	fields := []field{
		{Name: "file", Label: "A file", Hint: "Text or CSV, as a spreadsheet saves it", Kind: fieldFile},
		encodingField(),
		{Name: "lines", Label: "Or type them", Hint: form, Kind: fieldLines, Mono: true},
	}
	if k == reservedLabels {
		fields = append(fields, field{Name: "class", Label: "Class", Kind: fieldSelect, Options: []option{
			{"", "Reserved, unless the label is blocked already"},
			{"blocked", "Blocked: no allocation token opens it"}, {"reserved", "Reserved, even if it is blocked now"},
		}})
	}
	if len(levels) > 0 {
		fields = append(fields, field{Name: "levels", Label: "Second levels", Kind: fieldSelect, Options: []option{
			{"", "Add the new labels there too"}, {withoutLevels, "Leave them as they are"},
		}})
	}
	return &change{Head: h, Back: tldPath(tld, string(k)), Fields: fields, Plan: func() (p *plan, err error) {
		class, err := registry.ParseReservedClass(req.value("class"))
		if err != nil {
			return nil, invalid("class", "Choose a class from the list")
		}
		from, text, err := req.labelText()
		if err != nil {
			return nil, err
		}
		entries, notes, err := k.read(text, tld)
		if err != nil {
			return nil, invalid(from, err.Error()+". Nothing was changed")
		}
		err = req.view(func(tx *store.ReadTx) error {
			p = k.planLoad(tx, tld, entries, class, req.value("encoding"))
			p.Notes = append(p.Notes, p.asMessages(notes...)...)
			reserveInLevels(p, levels, req.value("levels") != withoutLevels)
			if refused, is := errors.AsType[*registry.Error](labellist.CheckRoom(tld, labelsOf(entries))); is && k == reservedLabels {
				return invalid(from, upperFirst(refused.Reason)+". Nothing was changed")
			}
			return nil
		})
		return p, err
	}}, nil
}

// withoutLevels is the choice that leaves the reserved lists of the second levels as they are.
const withoutLevels = "without"

// listLevels returns the names of those zones that lie below a TLD.
func listLevels(zones []*registry.TLD, tld registry.DomainName) (levels []string) {
	for _, zone := range zones {
		if zone.Name.IsBelow(tld) {
			levels = append(levels, string(zone.Name))
		}
	}
	return levels
}

// reserveInLevels has a plan that loads reserved labels reach the second levels, or say that it does not.
func reserveInLevels(p *plan, levels []string, isWanted bool) {
	switch {
	case len(levels) == 0 || len(p.Commands) == 0:
	case isWanted:
		for _, command := range p.Commands {
			command.GetReservedLoad().WithSecondLevels = true
		}
		p.Notes = append(p.Notes, describeReach(levels))
	default:
		p.Lines[0] += " --without-second-levels"
		p.Notes = append(p.Notes, "These second levels do not get the labels: "+strings.Join(levels, ", ")+".")
	}
}

func describeReach(levels []string) string {
	return "These second levels get the new labels too, unless they have them already: " + strings.Join(levels, ", ") + "."
}

// labelText returns the list of labels that was uploaded or typed, and the name of the form field
// that it comes from.
func (req *request) labelText() (from string, text io.Reader, err error) {
	switch content := req.file("file"); {
	case len(content) == 0:
		return "lines", textfile.Reader(strings.NewReader(req.value("lines"))), nil
	case req.value("lines") != "":
		return "", nil, invalid("lines", "Give a file or type the names, not both")
	default:
		text, err = req.uploadedText(content)
		return "file", text, err
	}
}

func (k labelKind) read(in io.Reader, tld *registry.TLD) (entries []*fsmpb.PremiumName, notes []string, err error) {
	if k == premiumLabels {
		return labellist.ReadPremium(in, "the list", tld.Name, tld.Policy.Currency)
	}
	labels, notes, err := labellist.ReadReserved(in, "the list", tld.Name)
	return entriesOf(labels), notes, err
}

func (k labelKind) planLoad(tx *store.ReadTx, tld *registry.TLD, entries []*fsmpb.PremiumName, class registry.ReservedClass, encoding string) *plan {
	rows, sent, counts := (&labelChange{kind: k, tld: tld, entries: entries, class: class}).compare(tx)
	p := &plan{Rows: rows, Notes: []string{counts}}
	if len(sent) == 0 {
		return p
	}
	p.Button, p.Done = "Put "+counted(len(sent), "name", "names")+" on the list", counted(len(sent), "name was", "names were")+" put on the list."
	words := []string{string(k), "load", "--tld", string(tld.Name), "-f", "FILE"}
	if class != registry.NotReserved {
		words = append(words, "--class", class.String())
	}
	if encoding != "" {
		words = append(words, "--encoding", encoding)
	}
	p.Lines = []string{commandLine(words...)}
	for from, to := range labellist.Batches(len(sent)) {
		p.Commands = append(p.Commands, k.loadCommand(string(tld.Name), sent[from:to], class))
	}
	if len(p.Commands) > 1 && tx.FeatureLevel() >= registry.LevelWholeLists {
		for i, command := range p.Commands {
			command.ListPart = &fsmpb.ListPart{PartsLeft: uint32(len(p.Commands) - 1 - i)}
		}
	}
	return p
}

// joinList makes the commands that continue the list of the first one wait with it, in the proposal
// with the number.
func joinList(commands []*fsmpb.Command, number string) {
	first, _ := strconv.ParseUint(number, 10, 64) // without a number, the next part begins a list
	for _, command := range commands[1 : 1+commands[0].GetListPart().GetPartsLeft()] {
		command.ListPart.FirstProposal = first
	}
}

func (k labelKind) loadCommand(tld string, entries []*fsmpb.PremiumName, class registry.ReservedClass) *fsmpb.Command {
	if k == premiumLabels {
		return &fsmpb.Command{Body: &fsmpb.Command_PremiumLoad{PremiumLoad: &fsmpb.PremiumLoad{Tld: tld, Names: entries}}}
	}
	return &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: tld, Labels: labelsOf(entries), Class: uint32(class)}}}
}

func labelsOf(entries []*fsmpb.PremiumName) (labels []string) {
	for _, e := range entries {
		labels = append(labels, e.GetLabel())
	}
	return labels
}

func (k labelKind) remove(req *request) (*change, error) {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return nil, err
	}
	h := head{Title: "Take " + string(k) + " names off the list", Crumbs: tldCrumbs(tld), Subtitle: "Names that the policy itself lists stay as they are."}
	return &change{Head: h, Back: tldPath(tld, string(k)), Fields: []field{{Name: "key", Kind: fieldHidden}}, Plan: func() (*plan, error) {
		labels := slices.Compact(slices.Sorted(slices.Values(req.values("key"))))
		name := string(tld.Name)
		if len(labels) == 0 || len(labels) > labellist.Batch {
			return nil, invalid("key", fmt.Sprintf("Tick between 1 and %d names in the list", labellist.Batch))
		}
		command := &fsmpb.Command{Body: &fsmpb.Command_ReservedRemove{ReservedRemove: &fsmpb.ReservedRemove{Tld: name, Labels: labels}}}
		if k == premiumLabels {
			command.Body = &fsmpb.Command_PremiumRemove{PremiumRemove: &fsmpb.PremiumRemove{Tld: name, Labels: labels}}
		}
		p := &plan{Button: "Take " + counted(len(labels), "name", "names") + " off the list", Done: counted(len(labels), "name is", "names are") + " off the list.",
			Commands: []*fsmpb.Command{command}, Lines: []string{req.reasoned(append([]string{string(k), "remove", "--tld", name}, labels...)...)}}
		return p, req.view(func(tx *store.ReadTx) error {
			for _, label := range labels {
				if !k.isListed(tx, tld, label) {
					return invalid("key", "The label "+label+" is not on the list")
				}
			}
			p.Rows, _, _ = (&labelChange{kind: k, tld: tld, entries: entriesOf(labels), removes: true}).compare(tx)
			return nil
		})
	}}, nil
}

// labelChangeOf returns nil for other commands.
func labelChangeOf(tx *store.ReadTx, body proto.Message) (change *labelChange) {
	switch c := body.(type) {
	case *fsmpb.PremiumLoad:
		change = &labelChange{kind: premiumLabels, entries: c.GetNames()}
	case *fsmpb.PremiumRemove:
		change = &labelChange{kind: premiumLabels, entries: entriesOf(c.GetLabels()), removes: true}
	case *fsmpb.ReservedLoad:
		change = &labelChange{kind: reservedLabels, entries: entriesOf(c.GetLabels()), class: registry.ReservedClass(c.GetClass())}
	case *fsmpb.ReservedRemove:
		change = &labelChange{kind: reservedLabels, entries: entriesOf(c.GetLabels()), removes: true}
	default:
		return nil
	}
	name := registry.DomainName(subjectIn(body))
	tld, _ := tx.TLD(name)
	change.tld = cmp.Or(tld, &registry.TLD{Name: name, Rules: &registry.WorkedOut{}})
	return change
}

// compare returns the rows of the change, the entries that make a difference, and a sentence that
// counts them.
func (c *labelChange) compare(tx *store.ReadTx) (rows []difference, effective []*fsmpb.PremiumName, counts string) {
	if c.removes {
		return c.compareRemoval(tx), c.entries, ""
	}
	var changed, added []difference
	changes := 0
	for _, e := range c.entries {
		row := difference{Subject: e.GetLabel() + ", new", Before: c.kind.describe(tx, c.tld, e.GetLabel()), After: c.proposed(e)}
		if c.kind == reservedLabels {
			listed := tx.ReservedClass(c.tld.Name, e.GetLabel())
			row.After = describeClass(cmp.Or(c.class, listed, registry.ClassReserved))
			if listed != registry.NotReserved {
				row.Before = describeClass(listed)
			}
		}
		into := &added
		if c.kind.isListed(tx, c.tld, e.GetLabel()) {
			if row.Before == row.After {
				continue
			}
			row.Subject, into = e.GetLabel()+", changed", &changed
			changes++
		}
		effective = append(effective, e)
		if len(*into) < labelsPreviewed {
			*into = append(*into, row)
		}
	}
	return withRest(append(changed, added...), len(effective)), effective,
		fmt.Sprintf("%s new, %s changed, %s unchanged. Names that are registered stay so, at their prices.",
			formatCount(len(effective)-changes), formatCount(changes), formatCount(len(c.entries)-len(effective)))
}

func (c *labelChange) compareRemoval(tx *store.ReadTx) (rows []difference) {
	labels := labelsOf(c.entries)
	withoutLists := &registry.TLD{Name: c.tld.Name, Policy: c.tld.Policy, Rules: &registry.WorkedOut{}}
	withoutLists.ReservedPatterns = slices.DeleteFunc(slices.Clone(c.tld.ReservedPatterns), func(p registry.ReservedLabel) bool {
		return slices.Contains(labels, p.Label)
	})
	for _, label := range labels[:min(len(labels), labelsPreviewed)] {
		rows = append(rows, difference{Subject: label, Before: c.kind.describe(tx, c.tld, label), After: c.kind.describe(tx, withoutLists, label)})
	}
	return withRest(rows, len(labels))
}
