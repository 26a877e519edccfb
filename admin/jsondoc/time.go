// Package jsondoc has the shapes in which programs get registry data: from the command line with
// --json, and from the HTTP API. Their keys are kept from release to release.
//
// Start with registrar.go.
package jsondoc

import "time"

// Time writes Unix milliseconds by RFC 3339, and 0, which stands for never, as "".
func Time(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
