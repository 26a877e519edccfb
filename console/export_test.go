package console

import (
	"path"
	"reflect"
	"runtime"
)

// Route is what the sweeps know of a route.
type Route struct {
	Path                      string
	IsPublic, HasGet, HasPost bool
	IsList, IsChange          bool
}

// FunctionOfForm returns the name of the function that describes the form at a route, if there is one.
func FunctionOfForm(pattern string) string {
	for _, r := range routes() {
		if r.Path == pattern && r.Change != nil {
			return path.Ext(runtime.FuncForPC(reflect.ValueOf(r.Change).Pointer()).Name())[1:]
		}
	}
	return ""
}

// Routes lists all of them.
func Routes() (all []Route) {
	for _, r := range routes() {
		all = append(all, Route{
			Path: r.Path, IsPublic: r.Access.Public, IsList: r.List != nil, IsChange: r.Change != nil,
			HasGet: r.Page != nil || r.List != nil || r.Change != nil, HasPost: r.Post != nil || r.Change != nil,
		})
	}
	return all
}

// MaxMenuLines is measured in a browser.
const MaxMenuLines = maxMenuLines
