package health

import "cadastre/cluster/clusterpb"

// alarmFindings reports what keeps the other findings from reaching a person.
func (r *Reading) alarmFindings(on findingAdder) {
	mayMail := false
	for _, m := range r.Members.GetMembers() {
		h := m.GetHealth()
		mayMail = mayMail || h.GetMailsFindings() || m.GetReachable() && h == nil // an early release does not tell
		if why := h.GetUndeliveredAlarm(); why != "" {
			add := on(TopicOther, kindAlarmUndelivered, "")
			add(Soon, m.GetId(), "its mail of findings has not reached every operator: "+why,
				"check the relay and mail.operators with: cadastre mail test ADDRESS --addr "+m.GetGrpcAddress())
		}
		if why := h.GetHeartbeatProblem(); why != "" { // a note, since the monitor raises the alarm
			add := on(TopicOther, "HeartbeatFails", "")
			add(Note, m.GetId(), "its last call of the outside monitor failed: "+why, "check monitor.heartbeat_url")
		}
	}
	switch {
	case mayMail:
	case r.isEveryNodeReachable():
		add := on(TopicOther, "NoAlarms", "")
		add(Note, "cluster", "no node mails findings to an operator", `see docs/operators/mail.md, "Set it up"`)
	default: // the silent node may be the one that mails
		add := on(TopicOther, kindAlarmUndelivered, "")
		add(Soon, "cluster", "no node that answers mails findings to an operator", `see docs/operators/mail.md, "Set it up"`)
	}
}

// NeedsOutsideAlarm reports whether an outside monitor is to call a person: something is urgent, as
// the lack of a leader is, or the registry's own alarms do not arrive.
func NeedsOutsideAlarm(overview *clusterpb.OverviewResponse) bool {
	return WorstStatus(FindingsOf(overview)) == "urgent" || hasKind(overview, kindAlarmUndelivered)
}
