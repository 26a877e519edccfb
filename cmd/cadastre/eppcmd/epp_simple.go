package eppcmd

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

// eppObjects is a verb that needs nothing but the names of objects.
type eppObjects struct {
	verb, short, long, example string
	many                       bool
	bodies                     map[string]func(names []string) eppxml.Body
	// register adds flags to the command on domains, and elements says what they add.
	register func(cmd *cobra.Command)
	elements func() ([][]byte, error)
	// forMany are the flags for many domains, nil if there are none, and done says what has happened to them then.
	forMany *eppMany
	done    string
}

// newEPPObjectsCommand makes VERB domain|host|contact|org NAME.
func newEPPObjectsCommand(a *cli.App, flags *eppFlags, o eppObjects) *cobra.Command {
	group := &cobra.Command{Use: o.verb, Short: o.short, Long: o.long, Example: o.example}
	for _, kind := range []string{"domain", "host", "contact", "org"} {
		body := o.bodies[kind]
		use, args := kind+" NAME", cobra.ExactArgs(1)
		if o.many {
			use, args = kind+" NAME…", cobra.MinimumNArgs(1)
		}
		cmd := &cobra.Command{
			Use: use, Short: fmt.Sprintf("%s (%s)", o.short, kind), Long: o.long, Example: o.example, Args: args,
			RunE: func(cmd *cobra.Command, names []string) error {
				if kind != "domain" {
					return eppSend(cmd.Context(), a, flags, body(names))
				}
				elements, err := o.elements()
				if err != nil {
					return err
				}
				if o.forMany != nil && o.forMany.file != "" {
					return eppSendMany(a, cmd, flags, o.forMany, manyCommand{verb: o.verb, done: o.done, extensions: elements,
						body: func(name string, _ time.Time) eppxml.Body { return body([]string{name}) }})
				}
				return eppSend(cmd.Context(), a, flags, body(names), elements...)
			},
		}
		if kind == "domain" {
			o.register(cmd)
			if o.forMany != nil {
				cmd.Args, cmd.Long = o.forMany.args, o.long+manyHelp
				o.forMany.register(a, cmd.Flags())
			}
		}
		group.AddCommand(cmd)
	}
	return group
}

func newEPPCheckCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	extras := &eppExtras{}
	return newEPPObjectsCommand(a, flags, eppObjects{
		elements: extras.ofCheck,
		register: func(cmd *cobra.Command) {
			f := cmd.Flags()
			f.StringSliceVar(&extras.fees, "fees", nil, "commands whose fees you want to know, such as create,renew")
			f.StringVar(&extras.currency, "currency", "", "with --fees: the currency that you want")
			extras.registerToken(f)
			extras.registerPhase(f)
			f.BoolVar(&extras.claims, "claims", false, "with --phase: ask for trademark claims instead")
		},
		verb: "check", short: "Check whether names are available", many: true,
		long:    "Checks whether names or ids are available.",
		example: "  cadastre epp check domain demo.example other.example",
		bodies: map[string]func([]string) eppxml.Body{
			"domain":  func(names []string) eppxml.Body { return &eppxml.DomainCheck{Names: names} },
			"host":    func(names []string) eppxml.Body { return &eppxml.HostCheck{Names: names} },
			"contact": func(names []string) eppxml.Body { return &eppxml.ContactCheck{IDs: names} },
			"org":     func(names []string) eppxml.Body { return &eppxml.OrgCheck{IDs: names} },
		},
	})
}

func newEPPDeleteCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	extras := &eppExtras{}
	return newEPPObjectsCommand(a, flags, eppObjects{
		elements: func() ([][]byte, error) { return extras.ofApplication(eppxml.AppendLaunchDelete) },
		register: func(cmd *cobra.Command) { extras.registerApplication(cmd.Flags()) },
		forMany:  &eppMany{}, done: "deleted",
		verb: "delete", short: "Delete an object",
		long:    "Deletes one of your objects, or withdraws the application that --phase and --application name.",
		example: "  cadastre epp delete domain demo.example",
		bodies: map[string]func([]string) eppxml.Body{
			"domain":  func(names []string) eppxml.Body { return &eppxml.DomainDelete{Name: names[0]} },
			"host":    func(names []string) eppxml.Body { return &eppxml.HostDelete{Name: names[0]} },
			"contact": func(names []string) eppxml.Body { return &eppxml.ContactDelete{ID: names[0]} },
			"org":     func(names []string) eppxml.Body { return &eppxml.OrgDelete{ID: names[0]} },
		},
	})
}

func newEPPInfoCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var auth string
	extras := &eppExtras{}
	cmd := newEPPObjectsCommand(a, flags, eppObjects{
		elements: extras.ofInfo,
		register: func(cmd *cobra.Command) {
			extras.registerApplication(cmd.Flags())
			cmd.Flags().BoolVar(&extras.mark, "include-mark", false, "with --application: show its marks")
		},
		verb: "info", short: "Show an object",
		long:    "Shows an object. With its transfer code (--auth), you also see what only its registrar sees.",
		example: "  cadastre epp info domain demo.example",
		bodies: map[string]func([]string) eppxml.Body{
			"domain": func(names []string) eppxml.Body {
				return &eppxml.DomainInfo{Name: names[0], AuthInfo: optionalAuthInfo(auth)}
			},
			"host": func(names []string) eppxml.Body { return &eppxml.HostInfo{Name: names[0]} },
			"contact": func(names []string) eppxml.Body {
				return &eppxml.ContactInfo{ID: names[0], AuthInfo: optionalAuthInfo(auth)}
			},
			"org": func(names []string) eppxml.Body { return &eppxml.OrgInfo{ID: names[0]} },
		},
	})
	cmd.PersistentFlags().StringVar(&auth, "auth", "", "transfer code (authInfo) of the object")
	return cmd
}
