package rootcmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// commandGroup is a heading of "cadastre --help" and of the command reference.
type commandGroup struct{ title, commands string }

// The groups whose commands are about machines, and not about the registry's data.
const nodeGroup, clusterGroup = "Set up and run a node", "Operate the cluster"

var commandGroups = []commandGroup{
	{"Try Cadastre", "dev demo"},
	{nodeGroup, "init setup server backup restore node"},
	{clusterGroup, "status doctor check rehearse cluster ca operator gossip clock"},
	{"TLDs, prices and launches", "tld premium reserved launch tmch token"},
	{"Registrars", "registrar billing maintenance"},
	{"Domains, hosts and contacts", "search domain host contact org history show note undo plan surge freeze periods lost retention disclosure"},
	{"Staff, approvals and cases", "person secret approval audit case abuse console portal mail api"},
	{"Connect other systems", "export events webhook outbox"},
	{"Zones and DNSSEC", "zone key"},
	{"Escrow, reports and imports", "escrow report import"},
	{"Act as a registrar", "epp house"},
	{"Help and version", "version help completion"},
}

// groupCommands sorts the top-level commands under the headings of commandGroups.
func groupCommands(root *cobra.Command) {
	for _, group := range commandGroups {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title + ":"})
		for _, cmd := range root.Commands() {
			if slices.Contains(strings.Fields(group.commands), cmd.Name()) {
				cmd.GroupID = group.title
			}
		}
	}
	last := commandGroups[len(commandGroups)-1].title
	root.SetHelpCommandGroupID(last)
	root.SetCompletionCommandGroupID(last)
}

const connectionHelp = `
Commands that talk to a cluster need its address and your certificate. They look for them in this order:

  1. The flags --addr, --ca, --cert and --key, or --dev DIR for a cluster of "cadastre dev".
  2. The variables CADASTRE_ADDR, CADASTRE_CA, CADASTRE_CERT and CADASTRE_KEY
     (for "cadastre epp": CADASTRE_EPP_ADDR and so on).
  3. The context that --context or CADASTRE_CONTEXT names, or the default context.

Contexts are in ~/.config/cadastre/contexts.toml, in /etc/cadastre/contexts.toml, or in the file that
CADASTRE_CONTEXTS names. The examples in this help assume a default context:

  default = "prod"
  [context.prod]
  addr = ["n1.nic.example:7947", "n2.nic.example:7947"]
  ca = "ca.crt"        # relative to this file
  cert = "alice.crt"
  key = "alice.key"
`

// addConnectionHelp appends connectionHelp to the help of the root command only, since people need
// it only once.
func addConnectionHelp(root *cobra.Command) {
	usual := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		usual(cmd, args)
		if cmd == root {
			cmd.Print(connectionHelp)
		}
	})
}

// urgentCommands are those for which --urgent has an effect: holds, and changes of keys and nodes.
var urgentCommands = []string{
	"domain status", "case open", "case act", "operator revoke", "gossip rotate", "ca rotate", "node rebuild",
	"cluster remove", "cluster promote", "cluster demote", "cluster raise-level",
	"key generate", "key roll", "key retire", "key ds-seen", "key ds-gone", "key ds-removed", "key import",
}

// unusedFlags lists, by command, the flags other than --urgent that the command inherits but
// ignores.
func unusedFlags() map[string]string {
	const connection = "dev node context addr ca cert key"
	return map[string]string{
		"tld tables":     connection,
		"key new-seal":   connection,
		"mail templates": connection,
		"portal texts":   connection,
		"epp hello":      "password-file",
	}
}

// hideUnusedFlags hides flags in the help of commands that ignore them. These commands still accept
// the flags, so that scripts can pass the same options to every command.
func hideUnusedFlags(cmd *cobra.Command) {
	for _, child := range cmd.Commands() { // first, because children copy their parents' flags
		hideUnusedFlags(child)
	}
	path := strings.TrimPrefix(cmd.CommandPath(), "cadastre ")
	unused := strings.Fields(unusedFlags()[path])
	if !slices.Contains(urgentCommands, path) {
		unused = append(unused, "urgent")
	}
	for _, name := range unused {
		hideFlag(cmd, name)
	}
}

func hideFlag(cmd *cobra.Command, name string) {
	flag := cmd.Flag(name)
	if flag == nil {
		return
	}
	if cmd.Flags().Lookup(name) == flag { // no other command has it
		flag.Hidden = true
		return
	}
	// Other commands share the flag, so it is shadowed here by a hidden copy that sets the same
	// value.
	hidden := *flag
	hidden.Hidden = true
	cmd.Flags().AddFlag(&hidden)
}
