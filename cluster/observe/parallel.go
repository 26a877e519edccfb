package observe

import (
	"fmt"
	"runtime/debug"
	"sync"
)

// inParallel returns the results in the order of the items. A panic goes on in the caller, whose guard keeps
// it from stopping the node.
func inParallel[In, Out any](items []In, do func(In) Out) []Out {
	results := make([]Out, len(items))
	faults := make(chan string, len(items))
	var work sync.WaitGroup
	for i, item := range items {
		work.Go(func() {
			defer func() {
				if fault := recover(); fault != nil {
					faults <- fmt.Sprintf("%v\n%s", fault, debug.Stack())
				}
			}()
			results[i] = do(item)
		})
	}
	work.Wait()
	if len(faults) > 0 {
		panic(<-faults)
	}
	return results
}
