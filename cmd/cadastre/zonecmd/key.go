package zonecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/dnssec"
	"cadastre/zone/keystore"
)

// NewKeyCommand returns the command "key".
func NewKeyCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "key",
		Short: "Manage the DNSSEC keys of zones",
		Long: `Public keys are stored in the database. Private keys are stored only on the voters, encrypted with
each node's seal key. A zone gets its first keys when its policy turns DNSSEC on ("cadastre tld
apply").`,
		Example: "  cadastre key list example\n  cadastre key roll example --dry-run",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newKeyListCommand(a, flags), newKeyDSCommand(a, flags), newKeyGenerateCommand(a, flags), newKeyRollCommand(a, flags),
		newKeyDSSeenCommand(a, flags), newKeyDSRemovedCommand(a, flags), newKeyDSGoneCommand(a, flags),
		newKeyRetireCommand(a, flags), newKeyImportCommand(a, flags), newKeyNewSealCommand(a))
	return cmd
}

// KeyDocument is a key as --json shows it.
type KeyDocument struct {
	ID         string   `json:"id"`
	Tag        uint32   `json:"tag"`
	Role       string   `json:"role"`
	Algorithm  uint32   `json:"algorithm"`
	State      string   `json:"state"`
	StateAt    string   `json:"state_at"`
	ObservedAt string   `json:"observed_at,omitempty"`
	DSSeenAt   string   `json:"ds_seen_at,omitempty"`
	Replaces   string   `json:"replaces,omitempty"`
	Emergency  bool     `json:"emergency,omitempty"`
	HeldBy     []string `json:"held_by"`
	WaitsFor   string   `json:"waits_for,omitempty"`
	WaitsUntil string   `json:"waits_until,omitempty"`
	DS         string   `json:"ds,omitempty"`
	DNSKEY     string   `json:"dnskey"`
}

func keyDocumentOf(k *clusterpb.ZoneKey) KeyDocument {
	return KeyDocument{
		ID: k.GetId(), Tag: k.GetTag(), Role: registry.KeyRole(k.GetRole()).String(), Algorithm: k.GetAlgorithm(), State: registry.KeyState(k.GetState()).String(),
		StateAt: cli.FormatTime(k.GetStateAtMs()), ObservedAt: cli.FormatTime(k.GetObservedAtMs()), DSSeenAt: cli.FormatTime(k.GetDsSeenAtMs()), Replaces: k.GetReplaces(),
		Emergency: k.GetEmergency(), HeldBy: cli.NonNil(k.GetHeldBy()), WaitsFor: k.GetWaitsFor(), WaitsUntil: cli.FormatTime(k.GetWaitsUntilMs()), DS: k.GetDs(), DNSKEY: k.GetDnskey(),
	}
}

func keyTable(keys []*clusterpb.ZoneKey) (documents []KeyDocument, rows [][]string) {
	rows = [][]string{{"TAG", "ROLE", "ALGORITHM", "STATE", "SINCE", "HELD BY", "WAITS FOR", "ID"}}
	documents = []KeyDocument{}
	for _, k := range keys {
		d := keyDocumentOf(k)
		waits := d.WaitsFor
		if d.WaitsUntil != "" {
			waits += ", until " + d.WaitsUntil
		}
		rows = append(rows, []string{fmt.Sprint(d.Tag), d.Role, fmt.Sprint(d.Algorithm), d.State, d.StateAt, strings.Join(d.HeldBy, ","), waits, d.ID})
		documents = append(documents, d)
	}
	return documents, rows
}

func newKeyListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list TLD",
		Short:   "Show the keys of a zone, who has them and what they wait for",
		Long:    "Shows the keys of a zone with their states, the voters that have the private keys, and what a rollover waits for.",
		Example: "  cadastre key list example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).KeyList, &clusterpb.KeyListRequest{Tld: args[0]})
			if err != nil {
				return err
			}
			documents, rows := keyTable(response.GetKeys())
			text := cli.FormatTable(rows) + "\nSigned as: " + cmp.Or(response.GetSignedAs(), "not signed")
			return a.PrintList(map[string]any{"keys": documents, "signed_as": response.GetSignedAs()}, rows, text)
		},
	}
}

func newKeyDSCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "ds TLD",
		Short: "Print the DS records that the parent should have",
		Long: `Prints the DS records (SHA-256) that the parent zone should publish now: that of the new key once it
is ready, otherwise that of the active key. In an emergency rollover it prints both. A comment marks a
record that the parent should not publish yet.`,
		Example: "  cadastre key ds example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).KeyList, &clusterpb.KeyListRequest{Tld: args[0]})
			if err != nil {
				return err
			}
			var wanted []string
			early := "" // why the parent is not to have the record yet
			for _, k := range health.KeysForParent(response.GetKeys()) {
				wanted = append(wanted, k.GetDs())
				if registry.KeyState(k.GetState()) == registry.KeyActive && k.GetWaitsFor() != "" {
					early = "\n; not yet: the key waits for " + strings.TrimSuffix(k.GetWaitsFor()+", until "+cli.FormatTime(k.GetWaitsUntilMs()), ", until ")
				}
			}
			if slices.ContainsFunc(response.GetKeys(), (*clusterpb.ZoneKey).GetAwaitsConfirmation) {
				early = "\n; a restore does not know which key the parent points to, so change nothing there yet: " + dnssec.ConfirmationAdvice(registry.DomainName(args[0]))
			}
			if len(wanted) == 0 {
				return fmt.Errorf("the zone %s has no key that a parent could point to; one that was just made or imported counts once it signs, see: cadastre key list %[1]s", args[0])
			}
			return a.PrintVerbatim(wanted, strings.Join(wanted, "\n")+early)
		},
	}
}

// parseKeyRole reads the role of a key, "" standing for what the zone's layout says.
func parseKeyRole(text string) (registry.KeyRole, error) {
	switch strings.ToLower(text) {
	case "":
		return 0, nil
	case "ksk":
		return registry.KeyKSK, nil
	case "zsk":
		return registry.KeyZSK, nil
	case "csk":
		return registry.KeyCSK, nil
	}
	return 0, &cli.UsageError{Reason: fmt.Sprintf("--role %q is none of ksk, zsk and csk", text)}
}

func newKeyGenerateCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		role, reason string
		algorithm    uint8
	)
	cmd := &cobra.Command{
		Use:   "generate TLD",
		Short: "Create a standby key for the next rollover",
		Long: `Creates a key on the connected voter, from which the other voters copy it. The key stands by until
the next rollover of a key with the same role and algorithm. The first keys of a zone are created
automatically.`,
		Example: "  cadastre key generate example --role csk",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			wanted, err := parseKeyRole(role)
			if err != nil {
				return err
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).KeyGenerate, &clusterpb.KeyGenerateRequest{Tld: args[0], Role: uint32(wanted), Algorithm: uint32(algorithm), Reason: reason})
			if err != nil {
				return err
			}
			d := keyDocumentOf(response.GetKey())
			text := fmt.Sprintf("Made %s %d (algorithm %d), %s.", d.Role, d.Tag, d.Algorithm, d.ID)
			if d.DS != "" {
				text += "\nIts DS record, for when it is ready or \"cadastre status\" asks for it:\n" + d.DS
			}
			return a.PrintResult(d, text)
		},
	}
	cmd.Flags().StringVar(&role, "role", "", "ksk, zsk or csk (default: what signs the zone)")
	cmd.Flags().Uint8Var(&algorithm, "algorithm", 0, "13, 15 or 8 (default: that of the zone's active keys)")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}

func newKeyRollCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		role, reason      string
		algorithm         uint8
		emergency, dryRun bool
	)
	cmd := &cobra.Command{
		Use:   "roll TLD",
		Short: "Replace a key, or all keys by those of another algorithm",
		Long: `Creates the successor of a key and starts a rollover, which continues automatically (RFC 7583). A
new ZSK is published before it signs. A new KSK or CSK waits for the parent's DS record. A new
algorithm signs the whole zone before its keys are published. With --dry-run, the command only
prints the timeline.

With --emergency, the rollover does not wait for caches, so resolvers may fail for as long as they
cache what the old key signed. It also replaces keys whose private keys are lost. The new keys then
sign the whole zone alone, and validating resolvers fail until the parent has the new DS record.
So for a lost key, follow "cadastre status", which gives the safe steps one by one.`,
		Example: "  cadastre key roll example --dry-run\n  cadastre key roll example --algorithm 15",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			wanted, err := parseKeyRole(role)
			if err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				before, err := client.KeyList(ctx, &clusterpb.KeyListRequest{Tld: args[0]})
				if err != nil {
					return cli.UserError(err)
				}
				response, err := client.KeyRoll(ctx, &clusterpb.KeyRollRequest{
					Tld: args[0], Role: uint32(wanted), Algorithm: uint32(algorithm), Emergency: emergency, DryRun: dryRun, Reason: reason,
				})
				if err != nil {
					return cli.UserError(err)
				}
				return a.PrintResult(rollDocument(response), rollText(response, before.GetKeys(), dryRun))
			})
		},
	}
	cmd.Flags().StringVar(&role, "role", "", "ksk, zsk or csk (default: what signs the zone)")
	cmd.Flags().Uint8Var(&algorithm, "algorithm", 0, "13, 15 or 8 (default: that of the key)")
	cmd.Flags().BoolVar(&emergency, "emergency", false, "the old key is not trusted any more: do not wait for caches")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only show what would happen")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}

func rollDocument(r *clusterpb.KeyRollResponse) any {
	documents, _ := keyTable(r.GetKeys())
	timeline := []map[string]string{}
	for _, event := range r.GetTimeline() {
		timeline = append(timeline, map[string]string{"at": cli.FormatTime(event.GetAtMs()), "what": event.GetText()})
	}
	return map[string]any{"keys": documents, "timeline": timeline}
}

func rollText(r *clusterpb.KeyRollResponse, before []*clusterpb.ZoneKey, dryRun bool) string {
	var b strings.Builder
	for _, k := range r.GetKeys() {
		verb, would := "Made", "Would make"
		if slices.ContainsFunc(before, func(known *clusterpb.ZoneKey) bool { return known.GetId() == k.GetId() }) {
			verb, would = "Used the existing", "Would use the existing"
		}
		if dryRun {
			verb = would
		}
		fmt.Fprintf(&b, "%s %s %d (algorithm %d).\n", verb, registry.KeyRole(k.GetRole()), k.GetTag(), k.GetAlgorithm())
	}
	b.WriteString("What follows, as early as it can be:\n")
	for _, event := range r.GetTimeline() {
		fmt.Fprintf(&b, "  %s  %s\n", cli.FormatTime(event.GetAtMs()), event.GetText())
	}
	return b.String()
}

// keyOf finds the key that an operator names by its tag or id.
func keyOf(ctx context.Context, client *cli.Client, tld, name string) (*clusterpb.ZoneKey, error) {
	response, err := client.KeyList(ctx, &clusterpb.KeyListRequest{Tld: tld})
	if err != nil {
		return nil, cli.UserError(err)
	}
	for _, k := range slices.Backward(response.GetKeys()) { // a removed key may have been imported again
		if k.GetId() == name || fmt.Sprint(k.GetTag()) == name {
			return k, nil
		}
	}
	return nil, fmt.Errorf("the zone %s has no key %q: cadastre key list %s", tld, name, tld)
}

func newKeyDSSeenCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "ds-seen TLD TAG",
		Short: "Confirm that the parent has published a key's DS record",
		Long: `Confirms that every name server of the parent has the DS record of the key, which you give by tag or
id. A rollover that waits for this continues once the old DS record has expired from caches. The
command undoes "cadastre key ds-gone". For an active key, it makes the key's successor wait for the
parent again. For a standby key, it confirms a record that stands beside that of the active key.`,
		Example: "  cadastre key ds-seen example 12345",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				k, err := keyOf(ctx, client, args[0], args[1])
				if err != nil {
					return err
				}
				if registry.KeyState(k.GetState()) == registry.KeyRestored && len(k.GetHeldBy()) == 0 {
					return fmt.Errorf("no voter has the private half of key %d: put its file back, or confirm another key once the parent points to it; see: cadastre key ds %s", k.GetTag(), args[0])
				}
				_, err = client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: args[0], Id: k.GetId()}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": k.GetId()}, fmt.Sprintf("Noted that the parent points to key %d.", k.GetTag()))
			})
		},
	}
}

func newKeyDSGoneCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "ds-gone TLD",
		Short: "Confirm that the parent has removed all DS records of a zone",
		Long: `Confirms that no name server of the parent has a DS record for the zone. This is the first step in
turning DNSSEC off. Once the record has expired from caches (ds_ttl_seconds in the policy, or a longer
TTL that the parent has given, plus propagation_seconds), you can set "signing.denial" to "none".
"cadastre key ds-seen" undoes this confirmation.`,
		Example: "  cadastre key ds-gone example --reason 'the TLD leaves DNSSEC'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ZoneDsGone{ZoneDsGone: &fsmpb.ZoneDSGone{Tld: args[0]}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"tld": args[0]}, fmt.Sprintf("Noted that the parent points to no key of %s.", args[0]))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}

func newKeyDSRemovedCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "ds-removed TLD TAG",
		Short: "Confirm that the parent has removed the DS record of an unused key",
		Long: `Confirms that no name server of the parent has the DS record of a key that was replaced. This is the
last step for a lost or stolen key. For a standby key, the command undoes "cadastre key ds-seen".`,
		Example: "  cadastre key ds-removed example 12345",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				k, err := keyOf(ctx, client, args[0], args[1])
				if err != nil {
					return err
				}
				removed := &fsmpb.ZoneKeyDSRemoved{Tld: args[0], Id: k.GetId()}
				_, err = client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsRemoved{ZoneKeyDsRemoved: removed}})
				if err != nil {
					return err
				}
				text := fmt.Sprintf("Noted that the parent no longer points to key %d.", k.GetTag())
				return a.PrintResult(map[string]any{"id": k.GetId()}, text)
			})
		},
	}
}

func newKeyRetireCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "retire TLD TAG",
		Short: "Retire a key that is not active yet",
		Long: `Retires a standby key or a key that is about to replace another, which ends that rollover. Give the
key by tag or id. The voters delete its private key. Keys of a new algorithm are retired together. A
key of another signer is removed from the DNSKEY set.

To replace an active key, use "cadastre key roll". A key that the parent points to stays until the
parent points to the old key again, and its DS record has left caches.`,
		Example: "  cadastre key retire example 12345",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				k, err := keyOf(ctx, client, args[0], args[1])
				if err != nil {
					return err
				}
				_, err = client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: args[0], Id: k.GetId()}}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": k.GetId()}, fmt.Sprintf("Key %d is given up.", k.GetTag()))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the log")
	return cmd
}

func newKeyNewSealCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "new-seal FILE",
		Short: "Create a node's seal key (key-encryption key)",
		Long: `Writes a random seal key to a new file. The seal key is the key-encryption key that protects the
private DNSSEC keys on one node's disk. Give the file as "keys.seal_file" in the node's
configuration, or as the systemd credential cadastre-seal-key. Each node has its own. Keep it
outside the data directory and its backups.`,
		Example: "  cadastre key new-seal /etc/cadastre/seal.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if err := keystore.NewSealKey(args[0]); err != nil {
				return err
			}
			return a.PrintResult(map[string]any{"file": args[0]}, "Wrote "+args[0]+".")
		},
	}
}
