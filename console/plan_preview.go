package console

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// planWait is how long a form waits for the plan that it started to finish. After that, the viewer
// is sent to the plan's page.
const planWait = 5 * time.Second

// previewPlan returns the preview of a change to many objects. Unless the change is an undo or has
// more than maxBulkNames names, the viewer can untick single names.
func (req *request) previewPlan(words planWords, action *fsmpb.PlanAction, names []string) (*plan, error) {
	preview, err := plans.NewPreview(req.ctx, req.admin, action, names)
	if err != nil {
		return nil, err
	}
	if len(preview.KeepsFormerDS) > 0 && req.value("ds") != keepDS {
		return nil, askAboutDS("ds", keepOrRemoveDS, preview.KeepsFormerDS...)
	}
	counts := preview.Counts()
	hasTicks := action.GetUndo() == nil && len(names) <= maxBulkNames
	p := &plan{Dangerous: true, Try: triedAlready, Total: "In all: " + plans.CountsText(counts, registry.PlanDraft) + "."}
	if preview.Warning != "" {
		p.Notes = append(p.Notes, p.asMessages(preview.Warning)...)
	}
	if final := plans.FinalDeletionsText(preview.Rows); final != "" {
		p.Warnings = append(p.Warnings, final)
	}
	if err := req.nameRegistrarsIn(preview.Rows); err != nil {
		return nil, err
	}
	sample := preview.Sample(maxBulkNames)
	for _, r := range sample {
		p.Rows = append(p.Rows, planDifferences(r, hasTicks)...)
	}
	if more := len(preview.Rows) - len(sample); more > 0 {
		p.Total += " " + counted(more, "is", "are") + " not shown here."
		p.AllRows = func() *list { return previewAsList(preview) }
	}
	if counts.Waiting == 0 {
		return p, nil
	}
	p.Identity = hex.EncodeToString(preview.Digest())
	p.Button = words.button(countedItems(preview, registry.ItemWaiting))
	p.Notes = append(p.Notes, registrarsAreNotified)
	p.Do = func() (*outcome, error) {
		preview.Items = slices.DeleteFunc(preview.Items, func(item *fsmpb.PlanItem) bool {
			return hasTicks && item.GetOutcome() == registry.ItemWaiting && !req.isTicked(item.GetName())
		})
		number, start, err := preview.Store(req.reason(), req.execute)
		if err == nil {
			_, err = req.execute(start)
		}
		if err != nil {
			return nil, err
		}
		return req.planOutcome(words, number, preview, hasTicks), nil
	}
	return p, nil
}

// previewAsList returns all rows of a preview, for a download.
func previewAsList(preview *plans.Preview) *list {
	var rows []row
	for _, r := range preview.Rows {
		rows = append(rows, planItemRow(r))
	}
	return &list{Columns: planItemColumns(), Each: eachOfRows(rows, "")}
}

func planDifferences(r *clusterpb.PlanRow, hasTick bool) (rows []difference) {
	name := itemName(r.GetItem())
	if r.GetItem().GetOutcome() == registry.ItemUnchanged {
		return []difference{{Subject: name, Problem: "Nothing to do"}}
	}
	if r.GetItem().GetOutcome() == registry.ItemWaiting {
		var before, after []string
		for _, c := range r.GetChanges() {
			from, to := changeWords(c)
			before, after = append(before, from), append(after, to)
		}
		rows = []difference{{Subject: name, Before: strings.Join(before, "\n"), After: strings.Join(after, "\n")}}
		if hasTick {
			rows[0].Key = r.GetItem().GetName()
		}
	}
	for _, remark := range remarkTexts(r) {
		rows = append(rows, difference{Subject: name, Problem: remark})
	}
	return rows
}

// planOutcome waits up to planWait for a plan to end, and returns an outcome that leads to the
// plan's page. If the plan ends in time and isShort is set, the outcome also has the result for
// each name.
func (req *request) planOutcome(words planWords, number uint64, preview *plans.Preview, isShort bool) *outcome {
	done := &outcome{Message: fmt.Sprintf("Plan %d has started.", number), Next: planURL(number)}
	ctx, cancel := context.WithTimeout(req.ctx, planWait)
	defer cancel()
	p, err := plans.Await(ctx, req.admin, number, func(registry.PlanCounts) {})
	if err != nil {
		return done
	}
	done.Message = words.report(int(p.GetChanged()+p.GetPartly()), len(preview.Rows))
	if preview.Action.GetUndo() != nil {
		done.Message = undoReport(p, preview)
	}
	done.Links = req.allowed(append(planActions(p), link{Text: fmt.Sprint("Show plan ", number), URL: planURL(number)}))
	if !isShort {
		return done
	}
	page, err := req.admin.Plans(req.ctx, &clusterpb.PlansRequest{Plan: number, Limit: maxBulkNames})
	if err != nil {
		return done
	}
	results := map[string]string{}
	for _, r := range page.GetRows() {
		usual := map[string]string{registry.ItemChanged: "Done", registry.ItemUnchanged: "Nothing to do"}[r.GetItem().GetOutcome()]
		results[r.GetItem().GetName()] = cmp.Or(usual, strings.Join(remarkTexts(r), "; "))
	}
	done.Results = &table{Label: "Results", Columns: []column{{Label: "Name"}, {Label: "Result"}}}
	for _, r := range preview.Rows {
		name := r.GetItem().GetName()
		if r.GetItem().GetOutcome() == registry.ItemLeft { // only the preview has the words of a refusal
			results[name] = strings.Join(remarkTexts(r), "; ")
		}
		done.Results.Rows = append(done.Results.Rows,
			row{Cells: []cell{objectCell(registry.KindDomain, name), {Text: upperFirst(cmp.Or(results[name], "left out"))}}})
	}
	return done
}
