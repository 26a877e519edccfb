package console

import (
	"context"
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
)

const (
	// maxShownProblems is how many problems the page lists. Further problems are only counted.
	maxShownProblems = 200
	// maxCheckWait is how long a browser is kept waiting. Larger registries use the command line.
	maxCheckWait = 4 * time.Minute
)

func checkHead(title, subtitle string) head {
	return head{Title: title, Tab: "Check the data", Crumbs: clusterCrumbs(), Subtitle: subtitle, IsMessage: true}
}

func showCheck(req *request) error {
	subtitle := "A check compares objects, indexes, counters, money and the published zones of this node with each other. It changes nothing."
	return req.render("check.html", checkHead("Check the data", subtitle), table{})
}

// runCheck does what `cadastre check` does, for the node that serves the console.
func runCheck(req *request) error {
	ctx, cancel := context.WithTimeout(req.ctx, maxCheckWait)
	defer cancel()
	stream, err := req.admin.Check(ctx, &clusterpb.CheckRequest{})
	if err != nil {
		return err
	}
	problems := table{Label: "Problems", Columns: []column{{Label: "Object"}, {Label: "What is wrong"}, {Label: "What to do"}}}
	var node string
	var found uint64
	for done := false; !done; {
		chunk, err := stream.Recv()
		if err != nil && ctx.Err() != nil {
			return req.render("check.html", checkHead("The check takes too long for a page", "An operator can run it to its end (cadastre check)."), problems)
		}
		if err != nil {
			return err
		}
		if node == "" {
			node = chunk.GetNodeId()
		}
		for _, p := range chunk.GetProblems() {
			if found++; found <= maxShownProblems {
				problems.Rows = append(problems.Rows, row{Cells: []cell{
					{Text: p.GetObject()}, {Text: p.GetMessage(), IsMessage: true}, {Text: p.GetFix(), IsMessage: true},
				}})
			}
		}
		done = chunk.GetDone()
	}
	if found == 0 {
		return req.render("check.html", checkHead("The check found no problems", "The data of node "+node+" is consistent."), problems)
	}
	subtitle := fmt.Sprintf("Problems on node %s: %s.", node, formatCount(found))
	if found > maxShownProblems {
		subtitle += fmt.Sprintf(" These are the first %d. An operator can list all (cadastre check).", maxShownProblems)
	}
	return req.render("check.html", checkHead("The check found problems", subtitle), problems)
}
