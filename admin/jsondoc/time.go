// Package jsondoc defines the JSON documents in which programs get registry data: from the command
// line with --json, and from the HTTP API. Their keys do not change from release to release.
//
// Start with registrar.go.
package jsondoc

import "time"

// Time formats Unix milliseconds as in RFC 3339. It returns "" for 0, which stands for never.
func Time(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
