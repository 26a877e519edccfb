package objectcmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/diagnose"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/listing"
	"cadastre/query/typed"
)

func newDomainWhyCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var dnsFlags cli.DNSFlags
	cmd := &cobra.Command{
		Use:   "why NAME",
		Short: "Explain why a name does not resolve",
		Long: `Looks at a name from the registry to its own name servers: whether it is registered, delegated and
published, whether a node answers for it, whether its name servers answer, and whether its DS
records match their keys. It prints the cause in one sentence, followed by its observations. This
machine asks the name servers over UDP and TCP. With --dev it asks no resolver and no name server
outside this machine, unless you give --resolver or --outside.

For a name that is deleted or purged, it says who deleted it, when, and until when it can be restored.

Exits with status 0 if the name resolves, 3 if it does not or if none of its servers was asked.`,
		Example: "  cadastre domain why shop.example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := typed.Name(args[0])
			if err != nil {
				return err
			}
			scope, err := dnsFlags.Scope(flags)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				facts, err := client.ExplainName(ctx, &clusterpb.ExplainNameRequest{Name: string(name)})
				if err != nil {
					return cli.UserError(err)
				}
				out := diagnose.Explain(string(name), facts)
				if out.Reason == "" {
					found, err := probeDelegation(ctx, client, scope, facts)
					if err != nil {
						return err
					}
					evaluateProbes(out, found)
				}
				if err := a.PrintResult(out, listing.WithWrittenNames(out.Text())); err != nil || out.Resolves {
					return err
				}
				return &cli.ExitStatusError{Status: cli.ExitAttention}
			})
		},
	}
	dnsFlags.AddFlags(cmd)
	return cmd
}

// probeResult holds the answers of the name servers.
type probeResult struct {
	// node is the id of the node whose name server was queried. registryError is what was wrong
	// with its answer, or "".
	node, registryError string
	// isNodeHidden is set if the user may not list the nodes, so that no node was queried.
	isNodeHidden bool
	servers      []serverAnswer
}

// serverAnswer is the answer for the domain from one address of a name server.
type serverAnswer struct {
	name, address string
	took          time.Duration
	problem       string // "" if it is authoritative for the domain
	// skipped is the reason why the server was not asked, "" if it was.
	skipped string
	// chain is the problem between the DS records and the keys; "" if there is none, or if there
	// are no DS records.
	chain string
}

// evaluateProbes adds to the explanation what the DNS probes have found.
func evaluateProbes(e *diagnose.Explanation, o *probeResult) {
	if o.registryError != "" {
		e.Evidence = append(e.Evidence, fmt.Sprintf("node %s: %s", o.node, o.registryError))
		e.Because("not_served", "The zone has "+e.Domain+", but a node does not serve its delegation.", "cadastre status")
		return
	}
	if o.isNodeHidden {
		e.Evidence = append(e.Evidence, "no node of the registry was asked: your roles are for some TLDs only")
	}
	good := 0
	broken := 0
	skipped := 0
	for _, s := range o.servers {
		what := "answers in " + s.took.Round(time.Millisecond).String()
		switch {
		case s.skipped != "":
			what = "not asked: " + s.skipped
			skipped = skipped + 1
		case s.problem != "":
			what = s.problem
		case s.chain != "":
			what = s.chain
			broken = broken + 1
		default:
			good++
		}
		e.Evidence = append(e.Evidence, strings.TrimSpace(s.name+" "+s.address)+": "+what)
	}
	switch {
	case good == len(o.servers) && good > 0:
		e.Resolves = true
		e.Sentence = e.Domain + " resolves: all its name servers answer."
	case broken > 0:
		e.Because("ds_mismatch",
			"The DS records of "+e.Domain+" do not match the keys or signatures of its name servers, so validating resolvers answer SERVFAIL.", "tell its registrar")
	case good == 0 && skipped > 0:
		e.Because("not_asked",
			"The registry delegates "+e.Domain+". Whether it resolves is unknown, because not all of its name servers were asked.",
			"repeat the command with the flags named above")
	case good+skipped == len(o.servers) && good > 0:
		e.Resolves = true
		e.Sentence = e.Domain + " resolves: the name servers that were asked answer."
	case good == 0:
		e.Because("servers_silent", "The name servers of "+e.Domain+" do not answer for it.", "tell its registrar")
	default:
		e.Resolves, e.Sentence = true, fmt.Sprintf("%s resolves, but only %d of %d addresses of its name servers answer.", e.Domain, good, len(o.servers))
	}
}
