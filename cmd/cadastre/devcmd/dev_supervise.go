package devcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/internal/shellword"
)

// superviseDev keeps the cluster until ctx ends.
func superviseDev(ctx context.Context, a *cli.App, d *devCluster, requests net.Listener) error {
	a.EndStatus()
	info := d.info()
	_ = a.PrintResult(info, d.guide(info)) // a reader that went away is no reason to stop
	controlCtx, stopControl := context.WithCancel(ctx)
	control := make(chan error, 1)
	go func() { control <- d.serveControl(controlCtx, requests) }()
	var failure error
	for ctx.Err() == nil && failure == nil {
		select {
		case <-ctx.Done():
		case failure = <-control:
			control <- nil
		case id := <-d.died:
			m, err := d.member(id)
			if err != nil {
				continue
			}
			if d.wasRemoved(m) {
				if err := errors.Join(d.drop(m), d.writeInfo()); err != nil {
					failure = err
				}
				continue
			}
			d.announce("%s ended (%s). Bring it back: cadastre dev --dir %s --start %s", id, d.process(m).cmd.ProcessState, shellword.Quote(d.dir), id)
		}
	}
	d.announce("Stopping.")
	stopControl()
	_ = os.Remove(d.infoPath()) // it says where things run; nothing does any more
	return errors.Join(failure, <-control, d.stopAll())
}

// guide returns what to try.
func (d *devCluster) guide(info *devcluster.Info) string {
	rows := [][]string{{"NODE", "ROLE", "EPP", "DNS", "WHOIS", "RDAP", "ADMIN", "METRICS", "PID"}}
	for _, n := range info.Nodes {
		rows = append(rows, []string{n.ID, n.Role, n.EPP, n.DNS, n.WHOIS, n.RDAP, n.Admin, n.Metrics, fmt.Sprint(n.PID)})
	}
	first := info.Nodes[0]
	host, dnsPort, _ := net.SplitHostPort(first.DNS) // made here
	_, whoisPort, _ := net.SplitHostPort(first.WHOIS)
	tld := info.TLDs[0]
	var b strings.Builder
	fmt.Fprintf(&b, "Cluster %s is ready at %s, serving .%s.\n\n%s\n", info.ClusterID, time.Now().Format(time.TimeOnly), strings.Join(info.TLDs, ", ."), cli.FormatTable(rows))
	fmt.Fprintf(&b, "Try, in another shell:\n")
	epp, more := "cadastre epp --dev "+shellword.Quote(d.dir)+" -r registrar-a", ""
	if d.registry != nil { // a real registry's policy asks for contacts and two name servers
		country := "BE"
		if allowed := d.registry.TLD.Policy.RegistrantCountries; len(allowed) > 0 {
			country = allowed[0]
		}
		fmt.Fprintf(&b, "  %s create contact jd1 --name Jane --street Lane --city Town --cc %s --voice +1.2025550100 --email jane@mail.invalid\n", epp, country)
		fmt.Fprintf(&b, "  %s create host ns2.host.invalid\n", epp)
		more = " --ns ns2.host.invalid --registrant jd1 --contact admin:jd1 --contact tech:jd1"
	}
	for _, line := range []string{
		epp + " create host ns1.host.invalid",
		fmt.Sprintf("%s create domain demo.%s --ns ns1.host.invalid%s", epp, tld, more),
		fmt.Sprintf("%s info domain demo.%s", epp, tld),
		fmt.Sprintf("dig @%s -p %s +norecurse %s SOA", host, dnsPort, tld),
		fmt.Sprintf("whois -h %s -p %s demo.%s", host, whoisPort, tld),
		fmt.Sprintf("curl -k %sdomain/demo.%s", first.RDAP, tld),
		fmt.Sprintf("cadastre cluster members --dev %s", shellword.Quote(d.dir)),
	} {
		fmt.Fprintf(&b, "  %s\n", line)
	}
	if first.Console != "" && len(info.People) > 0 {
		fmt.Fprintf(&b, "\nThe console is at %s; your browser will warn of its certificate. Log in as staff, or for a registrar:\n", first.Console)
		fmt.Fprintf(&b, "  cadastre console login --dev %s\n  cadastre console login --dev %[1]s --person %s\n", shellword.Quote(d.dir), info.People[0].Name)
	}
	if first.Portal != "" {
		fmt.Fprintf(&b, "\nThe site for registrants is at %s, for the TLDs whose policy has portal.enabled.\n", first.Portal)
	}
	if first.API != "" {
		fmt.Fprintf(&b, "\nThe HTTP API is described at %sv1/openapi.json. Get a token for it:\n  cadastre api token create --person %s --dev %s\n", first.API, devOperator, shellword.Quote(d.dir))
	}
	fmt.Fprintf(&b, "\nEverything else is in %s. Ctrl-C stops the cluster; the same command resumes it.\n", d.infoPath())
	return b.String()
}
