package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/admin/labellist"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	approvalRulesPath = "/approvals/rules"
	// usualLapseDays is how long a proposal waits if the rules have 0.
	usualLapseDays = 7
	// alwaysLongRows is the length from which a list is long whatever the rules say: that of the
	// shortest part in which a list is sent.
	alwaysLongRows = labellist.Batch / 2
)

// ruleTopics say what each rule asks a second person for.
var ruleTopics = map[registry.ApprovalGroup]string{
	registry.ApproveUnlock: "lifting a lock or a hold", registry.ApproveHold: "taking a name out of the DNS",
	registry.ApproveNames: "changing, deleting or restoring a name, and erasing personal data",
	registry.ApproveTLD:   "changes of a policy", registry.ApproveLists: "long lists of premium and reserved names",
	registry.ApproveMoney: "large amounts, billing settings and closing a month", registry.ApprovePeople: "changes of people and of these rules",
	registry.ApproveKeys: "work on DNSSEC keys", registry.ApproveNodes: "work on nodes and certificates",
}

// ruleText returns the reason why a proposal waits.
func ruleText(group registry.ApprovalGroup) string {
	switch group {
	case registry.ApproveRegistration:
		return "The TLD's policy, the registrar's limit or a restore requires manual review"
	case registry.ApprovePeople:
		return "A second person approves " + ruleTopics[group] + ", and under any rule invitations of staff"
	default:
		return "A second person approves " + cmp.Or(ruleTopics[group], group.String())
	}
}

func rulesIn(c *fsmpb.ApprovalRules) *registry.ApprovalRules {
	rules := &registry.ApprovalRules{ListRows: c.GetListRows(), MoneyMinor: c.GetMoneyMinor(), LapseDays: c.GetLapseDays()}
	for _, group := range c.GetGroups() {
		rules.Groups = append(rules.Groups, registry.ApprovalGroup(group))
	}
	return rules
}

// ruleValues returns a row for each rule, in the order of registry.ApprovalGroups, and then for each limit.
func ruleValues(rules *registry.ApprovalRules) (rows []difference) {
	for _, group := range registry.ApprovalGroups() {
		row := difference{Subject: upperFirst(ruleTopics[group]), After: "One person"}
		if rules.Asks(group) {
			row.After = "Two people"
		}
		rows = append(rows, row)
	}
	return append(rows,
		difference{Subject: "Long list", After: "From " + counted(max(1, min(rules.ListRows, alwaysLongRows)), "name", "names")},
		difference{Subject: "Large amount", After: "From " + formatAmount(money.Of(rules.MoneyMinor), "")},
		difference{Subject: "Time to decide", After: counted(cmp.Or(rules.LapseDays, usualLapseDays), "day", "days")},
	)
}

func ruleChanges(old, next *registry.ApprovalRules) []difference {
	return slices.DeleteFunc(withPresent(ruleValues(next), ruleValues(old)), func(d difference) bool { return d.Before == d.After })
}

// ruleWarnings warns of rules that one person can remove again, and of those that nobody may be able to meet.
func ruleWarnings(v *visible.View, next *registry.ApprovalRules) (warnings []string) {
	var lacking []string
	for _, group := range next.Groups {
		if role := group.Role().String(); len(v.Approvers(group)) < 2 && !slices.Contains(lacking, role) {
			lacking = append(lacking, role)
		}
	}
	for _, role := range lacking {
		warnings = append(warnings, "Fewer than two people are known to have the role "+role+", so there may be nobody to approve. Give it to a colleague first.")
	}
	if slices.Contains(lacking, registry.KeeperRole.String()) && next.Asks(registry.ApprovePeople) {
		warnings = append(warnings, "Without a second administrator, you can then neither add a colleague nor switch these rules off.")
	}
	if len(next.Groups) > 0 && !next.Asks(registry.ApprovePeople) {
		warnings = append(warnings, "One administrator alone can switch these rules off again, unless changes of people and of these rules take two.")
	}
	return warnings
}

func showApprovalRules(req *request) error {
	h := head{
		Title: "Approval rules", Crumbs: approvalCrumbs(), Subtitle: "One person can make any change that their roles allow.",
		Actions: []link{{Text: "Change the rules", URL: approvalRulesPath + "/change", Main: true}},
	}
	groups := table{Label: "Rules", Columns: []column{{Label: "Change"}, {Label: "Takes"}, {Label: "Role"}, {}}}
	if req.may("/people") {
		groups.Columns[3].Label = "Known to have it"
	}
	limits := recordSection{Title: "Limits"}
	err := req.readVisible(func(v *visible.View) error {
		rules := v.ApprovalRules()
		if len(rules.Groups) > 0 {
			h.Subtitle = counted(len(rules.Groups), "kind of change waits", "kinds of change wait") + " for a second person, and so do invitations of staff."
		}
		values := ruleValues(&rules)
		for i, group := range registry.ApprovalGroups() {
			takes := cell{Text: values[i].After, Class: "soft nw"}
			if rules.Asks(group) {
				takes.Class = "st nw"
			}
			groups.Rows = append(groups.Rows, row{Cells: []cell{
				{Text: values[i].Subject}, takes, {Text: group.Role().String()}, valueCell(strings.Join(v.Approvers(group), ", ")),
			}})
		}
		for _, limit := range values[len(groups.Rows):] {
			limits.Attributes = append(limits.Attributes, textAttribute(limit.Subject, limit.After))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return req.render("sections.html", h, []recordSection{{Title: "What takes a second person", Tables: []table{groups}}, limits})
}

func changeApprovalRules(req *request) (*change, error) {
	var old registry.ApprovalRules
	err := req.readVisible(func(v *visible.View) error {
		old = v.ApprovalRules()
		return nil
	})
	groups := field{Name: "rule", Label: "A second person approves", Kind: fieldTicks, Hint: "Under any rule, a second person also approves invitations of staff."}
	for _, group := range registry.ApprovalGroups() {
		groups.Options = append(groups.Options, option{group.String(), upperFirst(ruleTopics[group])})
		if old.Asks(group) {
			groups.Values = append(groups.Values, group.String())
		}
	}
	return &change{
		Head: head{Title: "Change the approval rules", Crumbs: append(approvalCrumbs(), link{Text: "Rules", URL: approvalRulesPath})},
		Back: approvalRulesPath, BaseVersion: digest(old), Plan: func() (*plan, error) { return req.planApprovalRules(&old) },
		Fields: []field{
			groups,
			{
				Name: "list_rows", Label: "A list is long from", Kind: fieldNumber, Value: fmt.Sprint(max(1, old.ListRows)),
				Hint: fmt.Sprintf("A number of names. A list of %d names, or one with a pattern, is always long.", alwaysLongRows),
			},
			{
				Name: "money", Label: "An amount is large from", Kind: fieldAmount, Hint: "In any currency. With 0, every amount is.",
				Value: registry.Hundredths.Format(old.MoneyMinor),
			},
			{
				Name: "lapse_days", Label: "A proposal waits for", Kind: fieldNumber, Unit: "day", Hint: "A number of days.",
				Value: fmt.Sprint(cmp.Or(old.LapseDays, usualLapseDays)),
			},
		},
	}, err
}

func (req *request) planApprovalRules(old *registry.ApprovalRules) (*plan, error) {
	rules := &fsmpb.ApprovalRules{ListRows: req.number32("list_rows"), LapseDays: req.number32("lapse_days"), MoneyMinor: req.amount("money", "").Minor()}
	for _, group := range registry.ApprovalGroups() {
		if slices.Contains(req.values("rule"), group.String()) {
			rules.Groups = append(rules.Groups, uint32(group))
		}
	}
	if len(ruleChanges(old, rulesIn(rules))) == 0 {
		return &plan{Notes: []string{"These are the rules that are in force."}}, nil
	}
	return req.withEffects(rules, &plan{
		Button: "Change the rules", Done: "The approval rules are in force.", Dangerous: true, Lines: []string{req.reasoned("approval", "rules", "-f", "FILE")},
		Notes:    []string{"Proposals that wait already still need their approval."},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_ApprovalRules{ApprovalRules: rules}}},
	})
}
