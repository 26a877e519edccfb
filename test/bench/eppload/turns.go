package eppload

import (
	"context"
	"time"

	"cadastre/test/bench/load"
)

// WithTurns starts three nodes of the program, and calls use with one function that runs a turn of
// creates and one that runs a turn of checks. Each turn has the given number of sessions and is
// measured for the given time.
func WithTurns(ctx context.Context, bin string, sessions int, measured time.Duration, use func(creates, checks load.Turn) error) error {
	o := &options{concurrency: []int{sessions}, reads: sessions, measured: measured, registrars: defaultRegistrars}
	rate := func(r result) load.Rate {
		return load.Rate{PerSecond: r.PerSecond, PerCPUSecond: 1e6 / r.NodesCPUMicros, LatencyMicros: r.P50Micros, MemoryMB: r.MemoryMB}
	}
	return startCadastre(bin, bin)(ctx, o, func(s ...system) error {
		cluster, _ := s[0].(*cadastreLoad)
		creates := func(ctx context.Context) (load.Rate, error) {
			r, err := cluster.measureWrites(ctx, sessions, o)
			return rate(r), err
		}
		checks := func(ctx context.Context) (load.Rate, error) {
			reads, err := cluster.measureReads(ctx, o) // checks, then infos
			if err != nil {
				return load.Rate{}, err
			}
			return rate(reads[0]), nil
		}
		return use(creates, checks)
	})
}
