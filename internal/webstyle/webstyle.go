// Package webstyle has what the program's web pages share: colours, and the Latin part of IBM Plex
// with its licence.
package webstyle

import "embed"

// Files has tokens.css and, to be served beside it, the fonts.
//
//go:embed tokens.css *.woff2 OFL.txt
var Files embed.FS
