// Package rehearse measures how long a rehearsal of a large registry takes. The names were registered
// over the last year for one to three years, the zone is signed with a KSK and a ZSK of ECDSA P-256
// and NSEC3 with opt-out, and the ZSK is replaced every 90 days.
//
// Start with rehearse.go.
package rehearse

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/node"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

// Run is the subcommand "rehearse"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("rehearse", flag.ExitOnError)
	domains := flags.Int("domains", 100_000, "names of the registry")
	signed := flags.Int("signed", 60, "the percentage of them that have a DS record")
	days := flags.Int("days", rehearsal.DefaultDays, "days to rehearse")
	zskDays := flags.Uint("zsk-days", 90, "lifetime of the ZSK; 0 for no rollover")
	autoRenew := flags.Bool("auto-renew", true, "renew the names that expire; if false, they are purged")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cadastre-rehearse-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	const year = 364 * 24 * time.Hour
	filled, err := bulk.Fill(ctx, bulk.Config{StoreDir: dir, Domains: *domains, Seed: 1, SignedPercent: *signed, At: time.Now().Add(-year), Over: year})
	if err != nil {
		return err
	}
	err = changePolicy(dir, func(p *registry.TLDPolicy) {
		p.AutoRenew = *autoRenew
		p.RedemptionDays = 30
		p.PendingDeleteDays = 5
		p.Signing = registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true, Layout: registry.LayoutSplit, ZSKLifetimeDays: uint32(*zskDays)}
	})
	if err != nil {
		return err
	}
	fmt.Printf("made %d names, %d %% with a DS record, in %.0f s\n", *domains, *signed, filled.Took.Seconds())
	return measure(ctx, &rehearsal.Job{Dir: dir, Days: *days, ParentDelay: rehearsal.DefaultParentDelay})
}

// changePolicy raises the feature level and changes the TLD's policy. The zone is left unsigned, so
// that its first signing in the rehearsal takes the place of the signing with stand-in keys that a
// rehearsal begins with.
func changePolicy(dir string, change func(*registry.TLDPolicy)) (err error) {
	st, err := store.Open(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	var tld registry.TLD
	if err := st.View(func(tx *store.ReadTx) error { tld = *tx.TLDs()[0]; return nil }); err != nil {
		return err
	}
	change(&tld.Policy)
	for _, c := range []*fsmpb.Command{
		{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}},
		{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: string(tld.Name), Roid: "TLD1", Policy: core.PolicyToProto(&tld.Policy)}}},
	} {
		c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "bench"}
		result, err := raftnode.NewRehearsal(st).Apply(c, time.Now())
		if err != nil {
			return err
		}
		if err := fsm.ResultError(result); err != nil {
			return err
		}
	}
	return nil
}

func measure(ctx context.Context, job *rehearsal.Job) error {
	const progressDays = 50
	before, err := load.CPUTime(os.Getpid())
	if err != nil {
		return err
	}
	started := time.Now()
	step := ""
	job.Progress = func(p rehearsal.Progress) {
		if p.Step != step || p.Done%progressDays == 0 {
			step = p.Step
			fmt.Fprintf(os.Stderr, "%6.0f s  day %d: %s\n", time.Since(started).Seconds(), p.Done, p.Step)
		}
	}
	report, err := rehearsal.Run(ctx, job, node.NewStandIn)
	if err != nil {
		return err
	}
	took := time.Since(started)
	after, err := load.CPUTime(os.Getpid())
	if err != nil {
		return err
	}
	var expired, keySteps int64
	for _, n := range report.Zones[0].Expired {
		expired += n
	}
	for _, e := range report.Events {
		if e.Kind == calendar.KindKey {
			keySteps++
		}
	}
	fmt.Printf("rehearsed %d days in %.0f s, with %.0f s of processor time: %d names expired, %d are left, %d steps of keys, %d signatures counted\n",
		job.Days, took.Seconds(), (after - before).Seconds(), expired, report.Zones[0].NamesAtEnd(), keySteps, report.Zones[0].CountedSignatures)
	for _, f := range report.Findings {
		fmt.Printf("finding: %s %s: %s\n", f.Date, f.Object, f.Text)
	}
	return nil
}
