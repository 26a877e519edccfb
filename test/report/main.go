// Report reads what `go test -json` prints and shows what a person needs of it: a line for each
// package and each slow test, the output of what failed, and a summary. It exits with status 1 if a
// test failed or none ran.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	r := newReport(os.Stdout)
	flag.BoolVar(&r.isStrict, "strict", false, "count a skip as a failure")
	flag.BoolVar(&r.isIncomplete, "incomplete", false, "with -strict, allow skips for files that the checkout lacks and no package provides")
	flag.BoolVar(&r.isVerbose, "v", false, "show the output of tests that pass, too")
	flag.Func("passed", "add the name of each story that passes to this `file`", func(path string) (err error) {
		r.passedStories, err = os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
		return err
	})
	flag.Parse()
	if err := r.read(os.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, "read the output of go test:", err)
		os.Exit(1)
	}
	if !r.summarise() {
		os.Exit(1)
	}
}
