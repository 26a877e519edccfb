package console

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// maxCountedDataRequests is the number at which the menu stops counting the open requests.
const maxCountedDataRequests = 100

func dataRequestRoutes() []route {
	return []route{
		{Path: "/data-requests", Access: access{Staff: registry.ViewerRole}, List: listDataRequests},
		{Path: "/data-requests/new", Access: calls.AccessToSend(&fsmpb.DataRequestAdd{}), Change: addDataRequest},
		{Path: "/data-requests/{id}/answer", Access: calls.AccessToSend(&fsmpb.DataRequestAnswer{}), Change: answerDataRequest},
	}
}

func countDataRequests(req *request, tx *store.ReadTx) (open int) {
	for range req.visibleIn(tx).DataRequests(false) {
		if open++; open == maxCountedDataRequests {
			break
		}
	}
	return open
}

func dataRequestCrumbs() []link { return []link{{Text: "Data requests", URL: "/data-requests"}} }

func listDataRequests(req *request) (*list, error) {
	first := link{Text: "Record a request", URL: "/data-requests/new", Main: true}
	isAnswered := req.value("show") == "answered"
	l := &list{
		Head:  head{Title: "Data requests", Subtitle: "A request for data that the public does not see has to be answered within 72 hours.", Actions: []link{first}},
		Empty: "There is no " + req.such() + "request.", First: first,
		Filters: []field{
			{Name: "show", Label: "State", Kind: fieldSelect, Options: []option{{"", "Open"}, {"answered", "Answered"}}},
			{Name: "q", Label: "Reference, requester or name"},
		},
		Columns: []column{
			{Name: "id", Label: "Reference"}, {Name: "state", Label: "State"}, {Name: "due_at", Label: "Answer by"}, {Name: "requester", Label: "From"},
			{Name: "subject", Label: "About"}, {Name: "purpose", Label: "Purpose"}, {Name: "answer", Label: "Answer"},
		},
	}
	return l, req.readVisible(func(v *visible.View) error {
		for r := range v.DataRequests(isAnswered) {
			state := cell{
				Text: keyText(r.State(req.now)), Value: r.State(req.now), Class: "st " + map[string]string{"open": "wait", "overdue": "stop"}[r.State(req.now)],
			}
			answer := cell{Text: fmt.Sprintf("%s, %s: %s", req.zone.minute(r.AnsweredAt), r.AnsweredBy, v.Read(r.Reason))}
			if !isAnswered {
				answer = linkCell(req.allowedLink("Record the answer", pathTo("data-requests", r.ID, "answer")))
				answer.Blank = true
			}
			l.Rows = append(l.Rows, row{Cells: []cell{
				{Text: r.ID}, state, req.zone.minuteCell(r.DueAt()), {Text: v.Read(r.Requester)},
				{Text: r.Subject, URL: withQuery("/search", "q", r.Subject), Class: "m"},
				{Text: v.Read(r.Purpose), Class: "brk"}, answer,
			}})
		}
		return req.ctx.Err()
	})
}

func addDataRequest(req *request) (*change, error) {
	return &change{
		Head: head{Title: "Record a request for data", Crumbs: dataRequestCrumbs()}, Back: "/data-requests",
		Fields: []field{
			{Name: "id", Label: "Reference", Hint: "Your own file number.", Required: true}, {Name: "from", Label: "Who asks", Required: true},
			{Name: "about", Label: "Domain name or contact id", Required: true, Mono: true}, {Name: "purpose", Label: "Purpose", Required: true},
			{Name: "received", Label: "Received", Kind: fieldTime, Hint: "A day, or a time such as 2027-03-01 09:30. Empty means now."},
		},
		Plan: func() (*plan, error) {
			add := &fsmpb.DataRequestAdd{Id: req.value("id"), Requester: req.value("from"), Subject: req.value("about"), Purpose: req.value("purpose")}
			if name, err := req.readName(add.GetSubject(), fieldDomain); err == nil && strings.Contains(name.value, ".") {
				add.Subject = name.value
			}
			received, err := req.dayFilter("received", time.Time{})
			due := "72 hours from now"
			arguments := []string{"disclosure", "request", "add", "--from", add.GetRequester(), "--about", add.GetSubject(), "--purpose", add.GetPurpose()}
			if !received.IsZero() {
				add.ReceivedAtMs, due = received.UnixMilli(), req.zone.minute(received.Add(registry.DataRequestTime))
				arguments = append(arguments, "--received", received.Format(time.RFC3339))
			}
			return &plan{
				Button: "Record the request", Done: "The request is recorded.", NoReason: true,
				Rows:     []difference{{Subject: "Request " + add.GetId() + " about " + add.GetSubject(), After: "To be answered by " + due}},
				Lines:    []string{commandLine(append(arguments, "--", add.GetId())...)},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_DataRequestAdd{DataRequestAdd: add}}},
			}, err
		},
	}, nil
}

func answerDataRequest(req *request) (*change, error) {
	var r *visible.DataRequest
	var question string
	err := req.readVisible(func(v *visible.View) error {
		if r, _ = v.DataRequest(req.path("id")); r == nil {
			return notFound("There is no such request")
		}
		question = v.Read(r.Requester) + " asks about " + r.Subject + ": " + v.Read(r.Purpose)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return &change{
		Head: head{Title: "Record the answer to " + r.ID, Subtitle: question, Crumbs: dataRequestCrumbs()}, Back: "/data-requests",
		Fields: []field{
			{Name: "answer", Label: "Answer", Kind: fieldSelect, Options: []option{{"refused", "Refused"}, {"granted", "Granted: the requester got the data"}}},
		},
		Plan: func() (*plan, error) {
			answer := cmp.Or(req.value("answer"), "refused")
			if answer != "granted" && answer != "refused" {
				return nil, invalid("answer", "Choose the answer")
			}
			return &plan{
				Button: "Record the answer", Done: "The answer is recorded.", Notes: []string{"This sends nothing: you answer the requester yourself."},
				Rows:     []difference{{Subject: "Request " + r.ID, Before: keyText(r.State(req.now)), After: keyText(answer)}},
				Lines:    []string{req.reasoned("disclosure", "request", "answer", r.ID, "--"+answer)},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_DataRequestAnswer{DataRequestAnswer: &fsmpb.DataRequestAnswer{Id: r.ID, Granted: answer == "granted"}}}},
			}, nil
		},
	}, nil
}
