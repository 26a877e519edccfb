package simulation_test

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// failing: only the cluster's report on a delegation as it is lists a name, the listing ends with
// that delegation, and a registrar hears of one name at most once a month.
const failing invariant = "failing delegations"

func (b *books) failing(e *event) {
	report := e.command.GetDelegationReport()
	for _, c := range e.domains {
		if c.old == nil {
			continue
		}
		if c.next == nil || c.next.Sponsor != c.old.Sponsor {
			delete(b.toldOfFailing, c.old.ROID)
		}
		if c.next != nil && !bytes.Equal(c.old.DelegationDigest(), c.next.DelegationDigest()) {
			_, isListed := e.tx.Failing(c.next)
			b.require(e, !isListed, failing, "%s is still listed with another delegation", c.next.Name)
		}
	}
	if report != nil {
		d := e.is.domain(registry.DomainName(report.GetName()))
		_, isListed := e.tx.Failing(d)
		b.require(e, len(e.domains) == 0, failing, "a report has changed %s", d.Name)
		b.require(e, isListed == (len(report.GetFindings()) > 0), failing, "the list does not follow the report on %s", d.Name)
		b.require(e, !isListed || bytes.Equal(report.GetDigest(), d.DelegationDigest()), failing, "%s is listed for a delegation that it does not have", d.Name)
		_, wasTold := b.toldOfFailing[d.ROID]
		isTold := slices.ContainsFunc(e.messages, func(m *registry.PollMessage) bool {
			return m.Kind == registry.PollDelegationFailing && m.ROID == d.ROID && m.Registrar == d.Sponsor
		})
		b.require(e, !isListed || wasTold || isTold, failing, "%s is listed, and its registrar was never told", d.Name)
	}
	for _, m := range e.messages {
		if m.Kind == registry.PollDelegationFailing {
			last, wasTold := b.toldOfFailing[m.ROID]
			b.require(e, report != nil && (!wasTold || m.At.Sub(last) >= 31*day), failing, "%s is told of %s again after %s", m.Registrar, m.Key, m.At.Sub(last))
			b.toldOfFailing[m.ROID] = m.At
		}
	}
}
