package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"cadastre/backup"
	"cadastre/internal/durable"
)

const (
	// backupDamageFile lists the damaged backups. It is in the data directory, so that a restart
	// does not make the node forget them.
	backupDamageFile = "damaged-backups.json"
	// backupRecheckDays is the age at which a backup is compared with its checksums for the second time.
	// Reading all of them each day would be many times the work of saving one.
	backupRecheckDays = 7
)

// checkEarlier compares the last backup and the backup of a week ago with their checksums. If any
// backup is damaged it compares all of them, since they share a disk and perhaps files. It updates
// isDamaged in own.
func (b *backups) checkEarlier(ctx context.Context, checker *backup.Checker, own []backupFile) error {
	damage := map[string]string{}
	isChecked := map[int]bool{}
	check := func(i int) {
		if i < 0 || isChecked[i] {
			return
		}
		isChecked[i] = true
		err := checker.Check(ctx, own[i].path, own[i].Info)
		if own[i].isDamaged = err != nil; own[i].isDamaged {
			damage[filepath.Base(own[i].path)] = err.Error()
		}
	}
	check(len(own) - 1)
	check(len(own) - backupRecheckDays)
	if slices.ContainsFunc(own, func(f backupFile) bool { return f.isDamaged }) {
		for i := range own {
			check(i)
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if !maps.Equal(damage, b.damage) {
		b.damage = damage
		b.saveDamage()
	}
	return nil
}

func (b *backups) saveDamage() {
	content, err := json.Marshal(b.damage)
	if err == nil {
		err = durable.WriteFile(b.damageFile, content, 0o600)
	}
	if err != nil {
		b.log.Warn("the list of damaged backups could not be saved, so a restart forgets it", "error", err)
	}
}

func (b *backups) loadDamage() {
	content, err := os.ReadFile(b.damageFile)
	if err == nil {
		err = json.Unmarshal(content, &b.damage)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.log.Warn("the list of damaged backups could not be read; verify the backups", "file", b.damageFile, "error", err)
	}
}
