package console

// Route is what the sweeps know of a route.
type Route struct {
	Path                      string
	IsPublic, HasGet, HasPost bool
	IsList, IsChange          bool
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
