package jsondoc

import "cadastre/cluster/clusterpb"

// PendingWork is a job that the registry does in steps and has not finished.
type PendingWork struct {
	Job         string `json:"job" doc:"The name of the job for programs. Later releases may add jobs."`
	Description string `json:"description" doc:"What the job does, for people. The wording may change."`
}

// PendingWorkOf returns what the node that answered is still working on. It is never nil.
func PendingWorkOf(members *clusterpb.MembersResponse) []PendingWork {
	all := []PendingWork{}
	for _, w := range members.GetPendingWork() {
		all = append(all, PendingWork{Job: w.GetJob(), Description: w.GetTitle()})
	}
	return all
}
