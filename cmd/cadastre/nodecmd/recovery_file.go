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

// updateRecoveryFile is keepRecoveryFile for a running cluster. If its nodes send backups, a recovery file
// exists somewhere, and its drill stops counting once the operator is told to replace it.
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

// keepRecoveryFile brings the recovery file in line with the registry's file, if that has a destination.
// If the earlier one no longer does, it returns that one's fingerprint.
func (w *workstation) keepRecoveryFile(caDir string) (replaced string, err error) {
	if w.file.Shared.Backup.Destination == "" {
		if w.wantsNewSecret {
			return "", &cli.UsageError{Reason: "--new-recovery-key needs a backup.destination in the file"}
		}
		return "", nil
	}
	f, err := offsite.ReadRecoveryFile(filepath.Join(caDir, offsite.RecoveryFileName))
	if errors.Is(err, fs.ErrNotExist) { // the CA may be a copy from before there was one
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

// RenewRecoveryFile puts the CA of a directory into its recovery file, if it has one.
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

// saveRecoveryFile writes the file beside the CA, where later runs find its secret. The operator gets
// it in the working directory only if her copies, with the fingerprint before, no longer do.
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

// readOwnRecoveryFile reads the one in the working directory.
func readOwnRecoveryFile(clusterID string) (*offsite.RecoveryFile, error) {
	f, err := offsite.ReadRecoveryFile(offsite.RecoveryFileName)
	if err == nil && f.ClusterID != clusterID {
		return nil, fmt.Errorf("%s here is of another registry, cluster %s: move it away, "+
			"or bring that registry back with \"cadastre setup --recover %[1]s\"", offsite.RecoveryFileName, f.ClusterID)
	}
	return f, err
}
