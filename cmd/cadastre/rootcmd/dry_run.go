package rootcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// triedCommands are the commands that get --dry-run from cli.App.OfferDryRun. Every command that
// cannot be undone belongs here, unless it has a --dry-run of its own that covers all its uses.
var triedCommands = []string{
	"cluster remove", "cluster raise-level", "cluster recover", "node skip-entry", "operator revoke", "ca rotate",
	"clock advance", "clock set", "clock confirm", "periods resume", "lost admit", "lost release",
	"tld remove", "import finish", "launch allocate", "launch invalidate", "launch reject", "tmch dismiss", "token revoke",
	"billing assign", "billing credit", "billing dismiss", "billing fee", "billing join", "billing pay", "billing repay", "billing resume", "billing reverse",
	"billing divide", "billing release", "billing unassign", "billing waive",
	"domain delete", "domain lock", "domain renew", "domain restore", "domain set", "domain status", "domain transfer",
	"contact erase", "note erase", "disclosure revoke", "disclosure request answer", "maintenance cancel",
	"case act", "case close", "abuse decide", "abuse dismiss", "abuse erase", "portal approve", "portal dismiss", "portal erase", "portal refuse",
	"person remove", "secret end", "api token revoke", "webhook remove", "mail drop",
	"key ds-gone", "key ds-removed", "key ds-seen", "key retire", "zone release", "epp poll ack",
	"epp delete contact", "epp delete domain", "epp delete host", "epp delete org", "epp renew domain", "epp update domain",
	"epp restore request domain", "epp transfer approve contact", "epp transfer approve domain",
	"house delete contact", "house delete domain", "house delete host", "house delete org", "house renew domain", "house update domain",
	"house restore request domain", "house transfer approve contact", "house transfer approve domain",
}

// offerDryRuns adds --dry-run to triedCommands, and --yes to every command that has --dry-run.
func offerDryRuns(a *cli.App, cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		offerDryRuns(a, child)
	}
	if slices.Contains(triedCommands, strings.TrimPrefix(cmd.CommandPath(), "cadastre ")) {
		a.OfferDryRun(cmd)
	} else if cmd.Flags().Lookup("dry-run") != nil {
		cli.AcceptYes(cmd)
	}
}
