package dns

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"time"

	"cadastre/test/bench/load"
)

const (
	apex      = "example"
	hosters   = 1000 // sets of servers outside of the zone
	glueEvery = 10   // one delegation in so many has servers below itself
	emptyZone = apex + ". 900 IN SOA a.nic.test. hostmaster.nic.test. 1 1800 900 604800 900\n" + apex + ". 900 IN NS a.nic.test.\n"
)

// Zone describes the names that a node imports.
type Zone struct{ Delegations, SignedPercent int }

// domainName is the name of the i-th delegation; labels have 4 to 16 octets.
func domainName(i int) string {
	sum := sha256.Sum256([]byte(strconv.Itoa(i)))
	return fmt.Sprintf("%sx%x.%s", "shop-name"[:2+int(sum[0]%8)], i, apex)
}

// write writes the zone file, without signatures.
func (z Zone) write(path string) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f) // Flush returns its errors
	_, _ = w.WriteString(emptyZone)
	for i := range z.Delegations {
		name := domainName(i)
		for server := 1; server <= 2; server++ {
			host := fmt.Sprintf("ns%d.hoster%d.test", server, i%hosters)
			if i%glueEvery == 3 {
				host = fmt.Sprintf("ns%d.%s", server, name)
				_, _ = fmt.Fprintf(w, "%s. 3600 IN A 198.51.100.%d\n", host, server)
			}
			_, _ = fmt.Fprintf(w, "%s. 3600 IN NS %s.\n", name, host)
		}
		if i%100 < z.SignedPercent {
			_, _ = fmt.Fprintf(w, "%s. 3600 IN DS %d 13 2 %x\n", name, uint16(i), sha256.Sum256([]byte(name)))
		}
	}
	return errors.Join(w.Flush(), f.Close())
}

// rate returns that of some work on all names of the zone.
func (z Zone) rate(took, cpu time.Duration, highestKB int64) load.Rate {
	names := float64(z.Delegations)
	return load.Rate{PerSecond: names / took.Seconds(), PerCPUSecond: names / cpu.Seconds(), LatencyMicros: float64(took.Microseconds()), MemoryMB: float64(highestKB) / 1024}
}

// questions returns those of one turn, as dnsperf reads them. Mixed ones are 62% below delegations, 4% for DS
// records, 30% about names that do not exist, and 4% about the apex.
func (z Zone) questions(q Queries, turn int) []byte {
	var b bytes.Buffer
	r := rand.New(rand.NewPCG(1, uint64(turn)))
	for i := range q.count {
		kind := r.IntN(100)
		if q.areDenials {
			kind = 66
		}
		switch {
		case kind < 62:
			fmt.Fprintf(&b, "www.%s A\n", domainName(r.IntN(z.Delegations)))
		case kind < 66:
			fmt.Fprintf(&b, "%s DS\n", domainName(r.IntN(z.Delegations)))
		case kind < 96:
			fmt.Fprintf(&b, "%s%x.%s A\n", strings.Repeat("q", 1+r.IntN(6)), r.Uint32(), apex)
		default:
			fmt.Fprintln(&b, apex, []string{"SOA", "NS", "DNSKEY"}[i%3])
		}
	}
	return b.Bytes()
}
