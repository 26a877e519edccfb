// Package privacy erases personal data, and records who has seen it or asked for it.
//
// It owns erasures (erase.go, erase_text.go), retention periods (retention.go), grants of access
// with the record of each look (disclosure.go, contact_disclose.go), and people's requests for
// their data (data_request.go).
//
// Only an erasure changes history. Its command deletes the contacts at once, and jobs then remove
// their versions and what quotes them. What an open case keeps is erased when it closes. A restore
// repeats the erasures that its backup lacks (erase_repeat.go).
//
// It uses no hook. It leaves what people have asked for on the site to [SiteRequests].
//
// Start with erase.go.
package privacy
