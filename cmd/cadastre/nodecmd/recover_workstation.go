package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"cadastre/backup/offsite"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
)

// recoverOptionNames are the flags that recoverOptions has beyond those of recoverFlags.
var recoverOptionNames = []string{"nodes", "workstation-only", "yes", "dry-run"}

// recoverOptions are the flags of "setup --recover".
type recoverOptions struct {
	recoverFlags
	recoveryTarget
	yes, dryRun bool
}

func (o *recoverOptions) add(cmd *cobra.Command) {
	o.recoverFlags.add(cmd, "bring its registry back from the storage")
	f := cmd.Flags()
	f.StringVar(&o.nodes, "nodes", "", "with --recover: the new IPv4 address of each node, each followed by its IPv6 address if it has one")
	f.BoolVar(&o.workstationOnly, "workstation-only", false, "with --recover: bring back only the CA and registry.toml")
	f.BoolVar(&o.yes, "yes", false, "with --recover: do not ask")
	f.BoolVar(&o.dryRun, "dry-run", false, "with --recover: only show what would be brought back")
}

// run implements "setup --recover". It changes nothing before the operator has confirmed.
func (o *recoverOptions) run(cmd *cobra.Command, a *cli.App, dir string) error {
	if err := allowOnly(cmd, "--recover", slices.Concat(recoverFlagNames, recoverOptionNames, []string{"dir"})...); err != nil {
		return err
	}
	if !cmd.Flags().Changed("dir") {
		dir = ""
	}
	w, err := newWorkstation(a, dir)
	if err != nil {
		return err
	}
	file, err := offsite.ReadRecoveryFile(o.file)
	if err != nil {
		return err
	}
	if err := w.checkRoomFor(file); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	found, err := o.find(cmd.Context(), a, *file)
	if o.workstationOnly && errors.Is(err, offsite.ErrNoStorage) {
		a.Printf("Warning: the nodes' newest settings are not known: %v.\n", err)
	} else if err != nil {
		return err
	}
	recovered, err := recoverRegistryFile(".", file, found, o.recoveryTarget)
	if err != nil {
		return err
	}
	recovered.print(a)
	if len(recovered.settings.Table("nodes")) < 3 {
		a.Printf("Warning: with fewer than three nodes, registrations stop if one fails. --nodes takes more addresses.\n")
	}
	if !o.workstationOnly {
		recovered.printVoters(a)
		if err := o.confirm(cmd.Context(), a, &found.Plan, recovered); err != nil {
			return err
		}
	}
	if o.dryRun {
		if err := o.tryFile(recovered, file, found); err != nil {
			return err
		}
		return a.PrintResult(map[string]any{"cluster_id": file.ClusterID, "dry_run": true}, "This was a dry run: nothing was changed.")
	}
	if err := errors.Join(file.WriteCA(w.path(setupCADir)), recovered.write()); err != nil {
		return err
	}
	if w.ca, err = identity.LoadCA(w.path(setupCADir)); err != nil {
		return err
	}
	if o.workstationOnly {
		return w.print(nil, nil, fmt.Sprintf("Wrote the CA to %s. Check %s. \"cadastre setup -f %[2]s\" then gives you a login.",
			w.path(setupCADir), registryFileName))
	}
	w.voters = recovered.voters
	return w.writeRecovery(cmd.Context(), &found.Plan, recovered.hasNewAddresses())
}

// tryFile checks registry.toml in a dry run. If the file is in the working directory, it can be
// checked only if the files that it names are there too.
func (o *recoverOptions) tryFile(recovered *recoveredFile, file *offsite.RecoveryFile, found *offsite.Found) error {
	if recovered.isLocal && len(recovered.missingAttachments()) > 0 {
		return nil
	}
	if recovered.isLocal {
		_, err := registryfile.ReadForRestore(registryFileName)
		return err
	}
	if _, err := tryRecoveredFile(os.TempDir(), file, found, o.recoveryTarget); err != nil {
		return fmt.Errorf("%w. Without --dry-run, the command writes %s for you to correct", err, registryFileName)
	}
	return nil
}

// checkRoomFor refuses a directory that is set up for another registry. If the directory and the
// recovery file have different CAs of the same registry, the recovery file ends up with the newer
// CA.
func (w *workstation) checkRoomFor(file *offsite.RecoveryFile) error {
	present, err := identity.LoadCA(w.path(setupCADir))
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Lstat(w.path(cli.ContextsFileName)); err == nil {
			return fmt.Errorf("%s exists without a CA: move it away, or choose another --dir", w.path(cli.ContextsFileName))
		}
		return nil
	}
	if err == nil && file.HasReplaced(present) {
		return nil
	}
	if err := file.TakeCA(w.path(setupCADir)); err != nil {
		return fmt.Errorf("the recovery file does not fit %s (%w): choose another --dir", w.path(setupCADir), err)
	}
	return nil
}

func (o *recoverOptions) confirm(ctx context.Context, a *cli.App, plan *offsite.Plan, recovered *recoveredFile) error {
	addresses := oldAddresses(plan)
	// a colleague may have restored it there, with no backup sent yet
	if host, isSet := recovered.settings["epp_host"].(string); isSet {
		addresses = append(addresses, net.JoinHostPort(host, "7947"))
	}
	if err := refuseWhileAlive(ctx, plan.Copy.Info.ClusterID, addresses); err != nil {
		return fmt.Errorf("%w. If only the workstation is lost, add --workstation-only", err)
	}
	if o.yes || o.dryRun {
		return nil
	}
	return a.Confirm(fmt.Sprintf("\nEvery change after %s will be lost, and no old node may ever run again. Bring the registry back?",
		plan.Copy.Info.StateAt.UTC().Format(time.RFC3339)))
}

// writeRecovery writes the operator's login and the node files. The first node's file restores the
// copy.
func (w *workstation) writeRecovery(ctx context.Context, plan *offsite.Plan, hasNewAddresses bool) (err error) {
	if w.file, err = registryfile.ReadForRestore(registryFileName); err != nil {
		return fmt.Errorf("%w. Correct that, and run the same command again", err)
	}
	old := oldAddresses(plan)
	moved := slices.DeleteFunc(w.file.AdminAddresses(), func(address string) bool { return slices.Contains(old, address) })
	if err := refuseWhileAlive(ctx, w.ca.ClusterID(), moved); err != nil {
		return err
	}
	if _, err := w.keepRecoveryFile(w.path(setupCADir)); err != nil {
		return err
	}
	plan.LoginsFrom = time.Now() // before the new login is made
	if err := errors.Join(w.writeLogin(), w.completeContext(), w.writeFirstFiles(nil, plan)); err != nil {
		return err
	}
	text := nodeCommands(w.file.Nodes) +
		"\nThe first file works for one hour. Then follow \"After a restore\" in docs/operators/restore.md.\n" +
		"No backup is sent until you resume the outbox."
	if hasNewAddresses {
		text += "\nThe addresses are new, so the TLD's name servers and their glue at the parent must follow. " +
			"Once the nodes run, \"cadastre setup -f " + registryFileName + "\" says how."
	}
	return w.print(w.file.Nodes, nil, text)
}
