package console

import (
	"path"
	"reflect"
	"runtime"
)

// FunctionOfForm returns the name of the function that describes the form at a route, if there is one.
func FunctionOfForm(pattern string) string {
	for _, r := range routes() {
		if r.Path == pattern && r.Change != nil {
			return path.Ext(runtime.FuncForPC(reflect.ValueOf(r.Change).Pointer()).Name())[1:]
		}
	}
	return ""
}

// MaxMenuLines is measured in a browser.
const MaxMenuLines = maxMenuLines
