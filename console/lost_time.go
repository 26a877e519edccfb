package console

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// These pages are about the time that a restore of an older copy has dropped.

const (
	heldRegistrarsPath = "/held-registrars"
	lostSalesPath      = "/lost-sales"
)

func listHeldRegistrars(req *request) (*list, error) {
	lost, err := req.readLostTime("")
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{
			Title:    "Registrars that wait after a restore",
			Subtitle: "Their access changed after the restored copy, so they cannot log in. Give each the right access, and then admit it.",
		},
		Empty:   "No registrar waits.",
		Columns: []column{{Name: "registrar", Label: "Registrar"}, {Name: "changes", Label: "In the lost time"}, {Name: "decision", Label: "Decision"}},
	}
	for _, r := range lost.Registrars {
		l.Rows = append(l.Rows, row{Cells: []cell{
			{Text: r.Registrar, URL: pathTo("registrars", r.Registrar)}, {Text: strings.Join(r.DescribeChanges(), " "), Class: "brk"},
			linkCell(req.allowedLink("Admit", withQuery(heldRegistrarsPath+"/admit", "registrar", r.Registrar, "preview", "1"))),
		}})
	}
	return l, nil
}

func admitRegistrar(req *request) (*change, error) {
	return &change{
		Head: head{Title: "Admit a registrar", Crumbs: []link{{Text: "Registrars that wait", URL: heldRegistrarsPath}}}, Back: heldRegistrarsPath,
		Fields: []field{{Name: "registrar", Label: "Registrar", Hint: "Its id.", Required: true, Mono: true}},
		Plan: func() (*plan, error) {
			id := req.value("registrar")
			lost, err := req.readLostTime(registry.RegistrarID(id))
			if err != nil {
				return nil, err
			}
			if len(lost.Registrars) == 0 {
				return nil, invalid("registrar", "No such registrar waits")
			}
			changes := strings.Join(lost.Registrars[0].DescribeChanges(), " ")
			return &plan{
				Button: "Admit " + id, Done: id + " is no longer held.",
				Rows:     []difference{{Subject: "Access of " + id, Before: "Held", After: "As its page shows it"}},
				Warnings: []string{"The restore has dropped these changes, so repeat them first: " + changes},
				Lines:    []string{req.reasoned("lost", "admit", id)},
				Commands: []*fsmpb.Command{lostTimeCommand(&fsmpb.LostTimeRelease{AdmittedRegistrar: id})},
			}, nil
		},
	}, nil
}

func lostTimeCommand(release *fsmpb.LostTimeRelease) *fsmpb.Command {
	return &fsmpb.Command{Body: &fsmpb.Command_LostTimeRelease{LostTimeRelease: release}}
}

func listLostSales(req *request) (*list, error) {
	lost, err := req.readLostTime(req.Registrar)
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{
			Title:    "Lost sales",
			Subtitle: "These names were sold after the copy that was restored. Only the registrar that sold a name can register it again.",
		},
		Empty:   "No name is kept.",
		Columns: []column{{Name: "name", Label: "Name"}, {Name: "registrar", Label: "Kept for"}},
	}
	if len(lost.Sales) > 0 {
		l.Head.Actions = []link{{Text: "Release names", URL: lostSalesPath + "/release"}}
	}
	for _, sale := range lost.Sales {
		l.Rows = append(l.Rows, row{Cells: []cell{{Text: sale.Name}, {Text: sale.Registrar}}})
	}
	return l, nil
}

func releaseLostSales(req *request) (*change, error) {
	return &change{
		Head: head{Title: "Release kept names", Crumbs: []link{{Text: "Lost sales", URL: lostSalesPath}}}, Back: lostSalesPath,
		Fields: []field{
			{Name: "name", Label: "One name", Kind: fieldHost, Mono: true},
			{Name: "registrar", Label: "Or all names of a registrar", Hint: "Its id.", Mono: true},
		},
		Plan: func() (*plan, error) {
			name, id := req.value("name"), req.value("registrar")
			if (name == "") == (id == "") {
				return nil, invalid("name", "Give either a name or a registrar")
			}
			lost, err := req.readLostTime(registry.RegistrarID(id))
			if err != nil {
				return nil, err
			}
			p := &plan{
				Lines:    []string{req.reasoned("lost", "release", name)},
				Commands: []*fsmpb.Command{lostTimeCommand(&fsmpb.LostTimeRelease{Name: name, NamesOfRegistrar: id})},
			}
			if id != "" {
				p.Lines = []string{req.reasoned("lost", "release", "--registrar", id)}
			}
			for _, sale := range lost.Sales {
				if name == "" || sale.Name == name {
					p.Rows = append(p.Rows, difference{Subject: sale.Name, Before: "Kept for " + sale.Registrar, After: "No longer kept"})
				}
			}
			count := len(p.Rows)
			p.Rows = withRest(p.Rows[:min(count, labelsPreviewed)], count)
			p.Button, p.Done = "Release "+counted(count, "name", "names"), counted(count, "name is", "names are")+" no longer kept."
			return p, nil
		},
	}, nil
}
