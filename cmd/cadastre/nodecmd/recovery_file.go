package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"cadastre/backup/offsite"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// updateRecoveryFile calls keepRecoveryFile for a running cluster. If the nodes send backups, a
// recovery file exists somewhere. When the operator is told to replace that file, the voters are
// told that its drill no longer counts.
func (w *workstation) updateRecoveryFile(ctx context.Context, client *cli.Client, members []*clusterpb.Member) error {
	w.isSending = slices.ContainsFunc(members, func(m *clusterpb.Member) bool { return m.GetOffsite() != nil })
	backup := &w.file.Shared.Backup
	if w.isSending && backup.Destination == "" && !backup.DestinationRemoved {
		w.app.Printf("Warning: the nodes send backups away, but this file has no backup.destination. They stop if you apply it.\n")
	}
	replaced, err := w.keepRecoveryFile(w.path(setupCADir))
	if err != nil || replaced == "" || !w.isSending {
		return err
	}
	w.app.Printf("The nodes do not fit it yet. Apply their files, and do a drill before you discard an earlier one.\n")
	if _, err := tellVoters(ctx, client, members, &clusterpb.RecordDrillRequest{Fingerprint: replaced, Failed: true}); err != nil {
		w.app.Printf("Warning: \"cadastre status\" may not ask for that drill: %s.\n", cli.OneLine(err))
	}
	return nil
}

// keepRecoveryFile creates or updates the recovery file to match registry.toml, if that has a
// backup destination. If the earlier recovery file must be replaced, it returns that file's
// fingerprint.
func (w *workstation) keepRecoveryFile(caDir string) (replaced string, err error) {
	if w.file.Shared.Backup.Destination == "" {
		if w.wantsNewSecret {
			return "", &cli.UsageError{Reason: "--new-recovery-key needs a backup.destination in the file"}
		}
		return "", nil
	}
	f, err := offsite.ReadRecoveryFile(filepath.Join(caDir, offsite.RecoveryFileName))
	if errors.Is(err, fs.ErrNotExist) { // caDir may have been copied before it had a recovery file
		f, err = readOwnRecoveryFile(w.ca.ClusterID())
	}
	isNew := errors.Is(err, fs.ErrNotExist)
	if isNew && w.isSending && !w.wantsNewSecret {
		return "", fmt.Errorf("the nodes send backups, but %s has no %s: put your copy into the working directory. "+
			"Only if every copy is lost, add --new-recovery-key", caDir, offsite.RecoveryFileName)
	}
	if isNew {
		f, err = offsite.NewRecoveryFile(caDir)
	}
	if err != nil {
		return "", err
	}
	before := f.Fingerprint()
	if w.wantsNewSecret && !isNew {
		if err := f.NewSecret(); err != nil {
			return "", err
		}
	}
	if f.Storage, err = w.file.Storage(); err != nil {
		return "", err
	}
	f.Registry = w.file.Text
	f.Attachments = w.file.Attachments
	w.recipient = f.Recipient()
	if err := saveRecoveryFile(w.app, f, caDir, before); err != nil || f.Fingerprint() == before {
		return "", err
	}
	return before, nil
}

// RenewRecoveryFile updates the CA in the recovery file in caDir, if there is such a file.
func RenewRecoveryFile(a *cli.App, caDir string) error {
	f, err := offsite.ReadRecoveryFile(filepath.Join(caDir, offsite.RecoveryFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return saveRecoveryFile(a, f, caDir, f.Fingerprint())
}

// saveRecoveryFile writes the recovery file beside the CA, where later runs find its secret. If its
// fingerprint differs from before, the operator's copies are out of date, so it also writes the
// file into the working directory.
func saveRecoveryFile(a *cli.App, f *offsite.RecoveryFile, caDir, before string) error {
	if err := f.TakeCA(caDir); err != nil {
		return fmt.Errorf("update %s: %w", offsite.RecoveryFileName, err)
	}
	if f.Fingerprint() != before {
		present, err := readOwnRecoveryFile(f.ClusterID)
		if err == nil && !f.CanReplace(present) {
			err = fmt.Errorf("%s here has a key that the one in %s lacks: put the newer of the two in both places", offsite.RecoveryFileName, caDir)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := f.Write(offsite.RecoveryFileName); err != nil {
			return err
		}
		a.Printf("Wrote %s. Keep it offline in two places, instead of any earlier one, and on no node.\n"+
			"Without it, no backup in the storage can be read. Whoever has it can read all data, sign your zones and act as any user.\n",
			offsite.RecoveryFileName)
	}
	return f.Write(filepath.Join(caDir, offsite.RecoveryFileName))
}

// readOwnRecoveryFile reads the recovery file in the working directory, and refuses a file of
// another cluster.
func readOwnRecoveryFile(clusterID string) (*offsite.RecoveryFile, error) {
	f, err := offsite.ReadRecoveryFile(offsite.RecoveryFileName)
	if err == nil && f.ClusterID != clusterID {
		return nil, fmt.Errorf("%s here is of another registry, cluster %s: move it away, "+
			"or bring that registry back with \"cadastre setup --recover %[1]s\"", offsite.RecoveryFileName, f.ClusterID)
	}
	return f, err
}
