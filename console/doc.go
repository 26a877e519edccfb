// Package console is the registry in a browser, for staff and for the people of registrars. Pages are made on the server and work without
// scripts. They read the node's own state, and change it with the commands of the command line and EPP, as the person who is logged in.
//
// A page is a [route] in routes.go, which says who may open it; what no route admits is refused. Its function gets a [visit] and is one of:
//
//   - Page, which renders a file of templates/ below a [head];
//   - List, which describes a [list]: paging, filters, .csv and .json follow from that;
//   - Change, which describes a [change]: form, preview, reason, conflicts and repeated clicks follow from that.
//
// The style sheets in assets/ are served as one. The content security policy allows neither style attributes nor inline scripts; what the
// one script does for which data- attribute is at the top of assets/console.js.
//
// Start with routes.go.
package console
