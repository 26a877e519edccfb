// Package mail decides who gets a mail about a name, and records what the sending node does with
// mail and webhooks.
//
// It owns the life of a notice (notice.go), the links in mails (link.go), the recipients' settings
// (settings.go), webhooks (webhook.go), and the lease that lets one node send (outbox.go). Applying
// the log sends nothing: the node with the lease reads the state, sends, and records its progress
// in the log. If it dies, another repeats what was not recorded.
//
// A notice is about the past. It points to the version that its contact had before the event, so
// only an erasure or retention changes where it goes.
//
// It uses the hooks Polled, TellHolder and ContactChanged to queue notices (event.go), and Restored
// to stop all sending until an operator resumes it. Its job gives up old notices. It asks [Payers]
// whether a holder gets a request to pay instead of a notice of expiry.
//
// Start with event.go.
package mail
