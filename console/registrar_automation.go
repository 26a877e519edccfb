package console

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func automationChoice(isOptedOut bool) string {
	if isOptedOut {
		return "off"
	}
	return "on"
}

// registrarAutomation opts a registrar out of automatic updates of its names, or in again.
func registrarAutomation(req *request, r *registry.Registrar) (*change, error) {
	words := map[bool]string{false: "Follow the zones", true: "Opted out"}
	return &change{
		Head: accountHead(r, "Change automatic updates",
			"DNS operators can ask for new DS records and name servers in a domain's own zone. Opt out if your customers cannot have DS records removed."),
		Back: accountPath(r, "access"), Subject: r.ROID,
		Fields: []field{{
			Name: "automation", Label: "DS records and name servers", Kind: fieldSelect, Value: automationChoice(r.NoAutomation),
			Options: []option{{automationChoice(false), words[false]}, {automationChoice(true), words[true]}},
		}},
		Plan: func() (*plan, error) {
			optsOut := req.value("automation") == automationChoice(true)
			if req.value("automation") != automationChoice(optsOut) {
				return nil, invalid("automation", "Choose one of the two")
			}
			var rows []difference
			if optsOut != r.NoAutomation {
				rows = []difference{{Subject: "Automatic updates", Before: words[r.NoAutomation], After: words[optsOut]}}
			}
			return registrarPlan(r, &fsmpb.RegistrarUpdate{NoAutomation: &optsOut}, "Change automatic updates",
				"Automatic updates are changed.", rows, fmt.Sprint("--no-automation=", optsOut)), nil
		},
	}, nil
}
