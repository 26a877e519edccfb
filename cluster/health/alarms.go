package health

import "cadastre/cluster/clusterpb"

// alarmFindings reports what keeps the other findings from reaching a person.
func (r *Reading) alarmFindings(list *findingList) {
	mayMail := false
	for _, m := range r.Members.GetMembers() {
		h := m.GetHealth()
		if h.GetMailsFindings() {
			mayMail = true
		}
		if why := h.GetUndeliveredAlarm(); why != "" {
			list.add(draft{
				topic: TopicOther, kind: kindAlarmUndelivered,
				urgency: Soon, about: m.GetId(),
				text:    "its mail of findings has not reached every operator: " + why,
				command: "check the relay and mail.operators with: cadastre mail test ADDRESS --addr " + m.GetGrpcAddress(),
			})
		}
		if why := h.GetHeartbeatProblem(); why != "" { // a note is enough, since the monitor raises the alarm
			list.add(draft{
				topic: TopicOther, kind: "HeartbeatFails",
				urgency: Note, about: m.GetId(),
				text:    "its last call of the outside monitor failed: " + why,
				command: "check monitor.heartbeat_url",
			})
		}
	}
	if mayMail {
		return
	}
	const advice = `see docs/operators/mail.md, "Set it up"`
	if r.isEveryNodeReachable() {
		list.add(draft{
			topic: TopicOther, kind: "NoAlarms",
			urgency: Note, about: "cluster",
			text:    "no node mails findings to an operator",
			command: advice,
		})
		return
	}
	// A silent node may be the only node that mails.
	list.add(draft{
		topic: TopicOther, kind: kindAlarmUndelivered,
		urgency: Soon, about: "cluster",
		text:    "no node that answers mails findings to an operator",
		command: advice,
	})
}

// NeedsOutsideAlarm reports whether an outside monitor is to call a person: something is urgent, as
// the lack of a leader is, or the registry's own alarms do not arrive.
func NeedsOutsideAlarm(overview *clusterpb.OverviewResponse) bool {
	return WorstStatus(FindingsOf(overview)) == "urgent" || hasKind(overview, kindAlarmUndelivered)
}
