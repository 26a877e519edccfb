// Package console is the registry's web interface for staff and for the people of registrars. Pages
// are rendered on the server and work without scripts. They read the node's own state. They change
// it with the same commands as the command line and EPP, in the name of the person who is logged
// in.
//
// Each page has a [route] in routes.go, which says who may open it. A request that no route admits
// is refused. The route's function gets a [request] and is one of:
//   - Page, which renders a file of templates/ below a [head];
//   - List, which returns a [list], from which the package derives paging, filters, and the .csv
//     and .json downloads;
//   - Change, which returns a [change], for which the package handles the form, the preview, the
//     reason, conflicts and repeated clicks.
//
// The style sheets in assets/ are served as one file. The content security policy allows neither
// style attributes nor inline scripts. The only script is assets/console.js, whose top comment says
// what it does for each data- attribute.
//
// Start with routes.go.
package console
