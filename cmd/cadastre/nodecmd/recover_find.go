package nodecmd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"cadastre/backup/offsite"
	"cadastre/cluster"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/textfile"
	"cadastre/query/typed"
)

// maxListedErasures is the maximum number of erasures, made after the chosen backup, that are
// listed before a restore.
const maxListedErasures = 20

// recoverFlagNames are the flags of recoverFlags.
var recoverFlagNames = []string{
	"recover", "before", "copy", "exclude-node", "trust-ca", "storage", "storage-login", "storage-host-key",
}

// recoverFlags are the flags that choose a copy, which is one off-site backup, from the storage
// that a recovery file names.
type recoverFlags struct {
	file, before                    string
	destination, loginFile, hostKey string
	choice                          offsite.Choice
}

func (r *recoverFlags) add(cmd *cobra.Command, purpose string) {
	f := cmd.Flags()
	f.StringVar(&r.file, "recover", "", "the recovery file: "+purpose)
	f.StringVar(&r.before, "before", "", "with --recover: take the newest copy before this time, such as 2027-01-05T14:30:00Z")
	f.StringVar(&r.choice.Copy, "copy", "", "with --recover: take the copy of this name")
	f.StringSliceVar(&r.choice.Excluded, "exclude-node", nil, "with --recover: use nothing that this node has sent")
	f.StringVar(&r.choice.TrustedCA, "trust-ca", "", "with --recover: the SHA-256 of a CA that is newer than the file")
	f.StringVar(&r.destination, "storage", "", "with --recover: read from this destination instead of the file's")
	f.StringVar(&r.loginFile, "storage-login", "", "with --recover: a file with another login for the storage")
	f.StringVar(&r.hostKey, "storage-host-key", "", "with --recover: another host key of the SFTP server")
}

// check refuses flags that would be ignored, and parses --before. more names the command's other
// flags that need --recover.
func (r *recoverFlags) check(cmd *cobra.Command, more ...string) (err error) {
	for _, name := range slices.Concat(recoverFlagNames, more) {
		if r.file == "" && cmd.Flags().Changed(name) {
			return &cli.UsageError{Reason: fmt.Sprintf("--%s goes with --recover FILE", name)}
		}
	}
	if !cmd.Flags().Changed("before") {
		return nil
	}
	if r.choice.Copy != "" {
		return &cli.UsageError{Reason: "give either --before or --copy"}
	}
	if r.choice.Before, err = typed.Instant(r.before); err != nil {
		return &cli.UsageError{Reason: fmt.Sprintf("--before %s: %v", r.before, err)}
	}
	return nil
}

// find chooses and checks a copy, and prints what it has found.
func (r *recoverFlags) find(ctx context.Context, a *cli.App, file offsite.RecoveryFile) (_ *offsite.Found, err error) {
	if r.destination != "" {
		file.Storage.Destination = r.destination
	}
	if r.hostKey != "" {
		file.Storage.HostKey = r.hostKey
	}
	if r.loginFile != "" {
		if file.Storage.Login, err = textfile.ReadFile(r.loginFile); err != nil {
			return nil, fmt.Errorf("--storage-login: %w", err)
		}
	}
	r.choice.Progress = func(done, total int64) { a.ShowBytes("checking", done, total) }
	r.choice.Searching = func(fault error) { a.PrintStep(cli.Printable(fault.Error()) + "\nLooking for a whole copy.") }
	found, err := offsite.Find(ctx, &file, r.choice)
	a.ClearStatus()
	if errors.Is(err, offsite.ErrNoStorage) {
		err = fmt.Errorf("%w. Try again; or if its login, address or host key has changed, "+
			"add --storage-login FILE, --storage DESTINATION or --storage-host-key KEY", err)
	}
	if err != nil {
		return nil, printableError{err}
	}
	a.Printf("%s\n", cli.FormatTable(foundRows(found)))
	for _, warning := range foundWarnings(found) {
		a.Printf("Warning: %s.\n", cli.Printable(warning))
	}
	return found, nil
}

// printableError wraps an error so that its text has no control characters, even if it quotes data
// from the storage.
type printableError struct{ cause error }

func (e printableError) Error() string { return cli.Printable(e.cause.Error()) }
func (e printableError) Unwrap() error { return e.cause }

// isPlain reports whether no flag overrides the recovery file or the choice of the newest copy.
func (r *recoverFlags) isPlain() bool {
	others := r.before + r.destination + r.loginFile + r.hostKey + r.choice.Copy + r.choice.TrustedCA
	return others == "" && len(r.choice.Excluded) == 0
}

func foundRows(found *offsite.Found) [][]string {
	info := &found.Copy.Info
	rows := [][]string{
		{"cluster", info.ClusterID},
		{"storage", found.Storage.Destination},
		{"copy", found.Copy.CopyName()},
		{"data as of", ageText(info.StateAt)},
		{"signed by", "node " + info.Node},
		{"program", info.ProgramVersion},
		{"size", humanize.Bytes(uint64(found.Bytes()))},
		{"DNSSEC keys", listText(keyNames(found.Keys))},
	}
	if at := found.Copy.RestoredAt; !at.IsZero() {
		rows = append(rows, []string{"last restored", ageText(at)})
	}
	if found.Newest == found.Copy {
		return rows
	}
	var erased []string
	for i, erasure := range found.LaterErasures {
		if i == maxListedErasures {
			erased = append(erased, fmt.Sprintf("and %d more", len(found.LaterErasures)-i))
			break
		}
		erased = append(erased, erasure.About())
	}
	return append(rows,
		[]string{"newest copy", ageText(found.Newest.Info.StateAt) + ", signed by node " + found.Newest.Info.Node},
		[]string{"keys added from it", listText(keyNames(found.LaterKeys))},
		[]string{"erasures repeated from it", listText(erased)},
	)
}

func foundWarnings(found *offsite.Found) (warnings []string) {
	if time.Since(found.Newest.Info.StateAt) > health.StaleOffsite {
		warnings = append(warnings, "the newest copy is of "+ageText(found.Newest.Info.StateAt)+
			". If the registry ran after that, later copies are missing from the storage")
	}
	if found.VersionsUnknown != "" {
		warnings = append(warnings, "old versions of objects were not searched, so deleted or overwritten copies stay hidden: "+found.VersionsUnknown)
	}
	if found.Skipped != nil {
		warnings = append(warnings, fmt.Sprintf("erasures and keys from after %s are not known, because of %v",
			found.Newest.Info.StateAt.UTC().Format(time.RFC3339), found.Skipped))
	}
	if found.NewestFault != nil {
		warnings = append(warnings, fmt.Sprintf("later sales and changes of registrars' access are not known, because of %v", found.NewestFault))
	}
	for _, key := range found.EndedKeys {
		warnings = append(warnings, fmt.Sprintf("the key %s was removed later and comes back: if it was stolen, replace it again", key))
	}
	for _, key := range found.Keys {
		if key.InHSM {
			warnings = append(warnings, fmt.Sprintf("the key %s is in an HSM and in no copy, so it needs the HSM's own backup", key))
		} else if key.IsMissing() {
			warnings = append(warnings, fmt.Sprintf("no copy has the private key of %s", key))
		}
	}
	for _, sender := range found.Senders {
		for _, reason := range sender.LeftOut {
			warnings = append(warnings, fmt.Sprintf("the copy from %s lacks a file of the setting %s", sender.Node, reason))
		}
	}
	for _, reason := range found.Unknown {
		warnings = append(warnings, "no edits by hand come back from node "+reason)
	}
	return warnings
}

func ageText(at time.Time) string {
	return fmt.Sprintf("%s (%s ago)", at.UTC().Format(time.RFC3339), time.Since(at).Round(time.Second))
}

func keyNames(keys []offsite.Key) []string {
	names := []string{}
	for _, key := range keys {
		names = append(names, key.String())
	}
	return names
}

func listText(items []string) string {
	if len(items) == 0 {
		return "none"
	}
	return strings.Join(items, ", ")
}

// oldAddresses returns the addresses that the members had in the chosen copy and in the newest
// copy.
func oldAddresses(plan *offsite.Plan) (addresses []string) {
	for _, m := range slices.Concat(plan.Copy.Members, plan.Newest.Members) {
		addresses = append(addresses, m.Address)
	}
	return addresses
}

// refuseWhileAlive returns an error if a node of the cluster answers at one of the admin addresses.
func refuseWhileAlive(ctx context.Context, clusterID string, addresses []string) error {
	var probes errgroup.Group
	for _, address := range slices.Compact(slices.Sorted(slices.Values(addresses))) {
		probes.Go(func() error {
			id := identityAt(ctx, address)
			if id.ClusterID != clusterID {
				return ctx.Err()
			}
			return fmt.Errorf("node %s still answers at %s, and a restore would make a second registry: "+
				"stop every old node for good, or see docs/operators/emergencies.md if its data is sound", id.Name, address)
		})
	}
	return probes.Wait()
}

// identityAt returns the identity in the certificate of the server at an address. The certificate
// is not verified, since a node counts as alive even if its certificate has expired or is from a
// newer CA. The handshake is never finished.
func identityAt(ctx context.Context, address string) (id identity.Identity) {
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: cluster.DialTimeout}, Config: &tls.Config{
		NextProtos:         []string{"h2"},
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			id, _ = identity.ParseIdentity(state.PeerCertificates[0]) // stays zero for a server that is not a node
			return errors.New("only the certificate was wanted")
		},
	}}
	_, _ = dialer.DialContext(ctx, "tcp", address) // always fails, because VerifyConnection does
	return id
}
