package node

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/miekg/dns"

	"cadastre/backup"
	"cadastre/backup/offsite"
	"cadastre/cluster/seed"
	"cadastre/internal/tempdir"
	"cadastre/query/check"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// Drill is a trial restore. It fetches a copy from the backup storage into a temporary directory
// below tempDir, checks its data, and runs the steps of a restore on it. It also signs with each
// key that is not in an HSM.
func Drill(ctx context.Context, plan *offsite.Plan, tempDir string) (err error) {
	for _, key := range plan.Keys {
		if err := trySigning(key); err != nil && !key.InHSM {
			return fmt.Errorf("the key %s does not sign: %w", key, err)
		}
	}
	dir, remove, err := tempdir.Make(tempDir, "cadastre-verify-")
	if err != nil {
		return fmt.Errorf("make a temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	free, err := raftnode.FreeBytes(dir)
	if err != nil {
		return err
	}
	if needed := uint64(plan.Bytes()+plan.Copy.Info.UnpackedBytes()) + minOfflineFreeBytes; free < needed {
		return fmt.Errorf("it needs %d MiB, and %s has %d MiB free: name another directory with --temp-dir",
			needed>>20+1, tempDir, free>>20)
	}
	fetched, err := plan.Fetch(ctx, dir)
	if err != nil {
		return fmt.Errorf("fetch the copy: %w", err)
	}
	stateDir := filepath.Join(dir, "unpacked")
	info, err := backup.Unpack(fetched, stateDir)
	if err != nil {
		return err
	}
	if err := checkUnpacked(ctx, stateDir); err != nil {
		return err
	}
	erasures, err := readErasureLists(info.ClusterID, "", dir)
	if err != nil {
		return err
	}
	if err := rehearseRestore(ctx, stateDir, erasures); err != nil {
		return fmt.Errorf("the copy is whole, but this program could not restore it: %w", err)
	}
	return nil
}

func checkUnpacked(ctx context.Context, stateDir string) error {
	var count int
	var example check.Problem
	err := store.InspectCheckpoint(filepath.Join(stateDir, seed.StateFolder), func(tx *store.ReadTx) error {
		// Unpacking has compared the state hash already.
		return check.Run(ctx, tx, check.Options{Skip: []check.Part{check.PartHash}}, func(problem check.Problem) {
			example = problem
			count++
		})
	})
	if err != nil || count == 0 {
		return err
	}
	return fmt.Errorf("the copy is whole, but its data has problems (%d in all, such as %s: %s): run \"cadastre check\"",
		count, example.Object, example.Message)
}

// trySigning signs the key's own DNSKEY record, and verifies that as a resolver would.
func trySigning(key offsite.Key) error {
	parsed, _ := x509.ParsePKCS8PrivateKey(key.Private) // its error might quote the key
	signer, isKey := parsed.(crypto.Signer)
	if !isKey {
		return errors.New(`no copy has its private key; see "cadastre key list"`)
	}
	record := dnssec.Record(&registry.TLD{Name: key.TLD}, key.ZoneKey())
	signature := &dns.RRSIG{Algorithm: key.Algorithm, KeyTag: record.KeyTag(), SignerName: record.Hdr.Name}
	if err := signature.Sign(signer, []dns.RR{record}); err != nil {
		return err
	}
	return signature.Verify(record, []dns.RR{record})
}
