package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// samples has the values for the wildcards of routes, the arguments of commands and all filters. A
// key is the name of one of those, the kind of object that an address or a command is about, or both
// of them, as in "invoice number".
type samples map[string]string

// fixedSamples returns those that are known beforehand. Objects are the largest of their kind, and
// filters match either much or nothing, which is when they cost most.
func fixedSamples() samples {
	return samples{
		"domain": hosterDomain, "host": "ns1." + hosterDomain, "contact": hosterContact, "org": "reseller", "registrar": largeRegistrar,
		"tld": "nl", "node": "n1", "staff": "clerk", "case": "C1", "approval": "1", "plan": "1", "webhook": "hook", "bank-payment": "1",
		"data-request": "R1", "launch": "first.shop", "verb": "validate", "data": largeCustomer, "history": hosterDomain, "show": hosterDomain,
		"month": closedMonth,

		"q": rareSurname, "text": rareSurname, "contains": rareSurname, "actor": "nobody", "ns": "ns1." + hosterDomain, "about": hosterDomain,
		"object": hosterDomain, "status": "serverHold", "verification": "due", "sort": "written", "currency": "EUR", "years": "2",
		"since": "2025-12-20T00:00:00Z", "until": "2025-12-20T00:00:00Z", "at": "2025-12-20T00:00:00Z", "from": "2025-12-20", "to": "2025-12-20",
		"created_since": "2026-01-01", "changed_since": lastDay, "expires_before": "2026-01-06", "type": "domain.transferred",
		"types": "domain.transferred", "zone": "nl", "state": "failed", "all": "true", "decided": "true",
	}
}

// filter returns the value for a query parameter or a flag, "" if there is none.
func (s samples) filter(name string) string { return s[strings.ReplaceAll(name, "-", "_")] }

// object returns the value for a wildcard or an argument that follows the words, "" if there is none.
func (s samples) object(name string, after ...string) string {
	for _, word := range after {
		kind := strings.TrimSuffix(word, "s")
		if value := cmp.Or(s[kind+" "+name], s[name], s[kind]); value != "" {
			return value
		}
	}
	return ""
}

// fillPath replaces the wildcards of a route. It fails if one has no sample.
func (s samples) fillPath(pattern string) (string, error) {
	segments := strings.Split(strings.TrimSuffix(pattern, "{$}"), "/")
	for i, segment := range segments {
		if !strings.HasPrefix(segment, "{") {
			continue
		}
		if segments[i] = s.object(strings.Trim(segment, "{}"), segments[i-1]); segments[i] == "" {
			return "", fmt.Errorf("there is no sample for %s", segment)
		}
	}
	return strings.Join(segments, "/"), nil
}

// makeSamples adds one object of each kind that the history has not brought, and finds the numbers
// that the registry has given out.
func (s *sweep) makeSamples(ctx context.Context) error {
	s.samples = fixedSamples()
	const transferCode = "Zq7-sweep-transfer-code-81x"
	movingDomain := nameOf(3)
	movingContact, _ := holderOf(4)
	s.samples["transfer name"] = movingDomain
	s.samples["transfer id"] = movingContact
	policy, err := s.output(ctx, "tld", "model", "open", "shop", "--server", "a.nic.test")
	if err != nil {
		return err
	}
	const landrush = "launch_phases = [{ type = 'landrush', applications = true, ends_at = 2030-01-01T00:00:00Z }]"
	err = errors.Join(
		s.write("shop.toml", strings.Replace(policy, "launch_phases = []", landrush, 1)),
		s.write("one-name.txt", nameOf(1)+"\n"), s.write("rules.toml", "second_person = ['hold']\n"))
	if err != nil {
		return err
	}
	err = s.do(ctx,
		"tld apply -f shop.toml --yes", "registrar set "+largeRegistrar+" --add-tld shop", "registrar set "+secondRegistrar+" --add-tld shop",
		"person set clerk --role support",
		"epp update domain "+movingDomain+" --auth "+transferCode, "house transfer request domain "+movingDomain+" --auth "+transferCode,
		"epp update contact "+movingContact+" --auth "+transferCode, "house transfer request contact "+movingContact+" --auth "+transferCode,
		"epp create domain first.shop --phase landrush --registrant "+hosterContact,
		"epp create org reseller --role reseller --name Reseller",
		"case open C1 --type udrp --name "+nameOf(0)+" --reason dispute", "case act C1 lock --reason dispute",
		"note add "+hosterDomain+" called",
		"domain status --names one-name.txt --add serverRenewProhibited --yes --reason dispute",
		"disclosure request add R1 --from police --about "+hosterDomain+" --purpose inquiry",
		"webhook add hook --url https://hooks.invalid/", "webhook add hook --url https://hooks.invalid/ --registrar "+largeRegistrar,
		"token create --tld nl --registrar "+largeRegistrar,
		"approval rules -f rules.toml", "domain status "+nameOf(2)+" --add serverHold --reason abuse",
		"outbox resume --reason filled")
	if err != nil {
		return err
	}
	return errors.Join(
		s.findSample(ctx, "abuse add "+hosterDomain+" --category spam --details spam", `[A-Z2-7]{8}`, "abuse", "abuse-report", "report id"),
		s.findSample(ctx, "maintenance create --name move --start 2026-04-01 --end 2026-04-02 --system EPP=full --json", `"id": *"(.+?)"`, "maintenance"),
		s.findSample(ctx, "billing invoices --registrar "+largeRegistrar+" --month "+closedMonth, `INV-\d+`, "invoice"),
		s.findSample(ctx, "key list nl --json", `"id": *"(.+?)"`, "key"),
		s.findCustomer(ctx), s.askForErasure(ctx),
		s.findSample(ctx, "portal list --csv", `[2-9A-Z]{10}`, "portal", "portal-request"))
}

// findSample runs a command, and keeps what the pattern or its group matches in the output under the keys.
func (s *sweep) findSample(ctx context.Context, line, pattern string, keys ...string) error {
	out, err := s.ask(ctx, strings.Fields(line)...)
	if err != nil {
		return err
	}
	found := regexp.MustCompile(pattern).FindStringSubmatch(out)
	if found == nil {
		return fmt.Errorf("%q has printed no %s", line, keys[0])
	}
	for _, key := range keys {
		s.samples[key] = found[len(found)-1]
	}
	return nil
}

func (s *sweep) findCustomer(ctx context.Context) error {
	requests, err := s.dueRequests(ctx)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(requests, func(r paymentRequest) bool { return r.Contact == largeCustomer })
	if at < 0 {
		return errors.New("the large customer has no open payment request")
	}
	s.samples["customer"] = strconv.FormatUint(requests[at].Customer, 10)
	for _, key := range []string{"request", "payment-request", "payment"} {
		s.samples[key] = requests[at].Reference
	}
	s.samples["name name"] = nameOf(60) // the first of the house
	s.samples["invoice file"] = s.samples["invoice"] + ".pdf"
	return nil
}

// askForErasure leaves a request from the site for staff to decide.
func (s *sweep) askForErasure(ctx context.Context) error {
	customer, err := s.logInToSite(ctx, smallCustomer)
	if err != nil {
		return err
	}
	return customer.post(ctx, "/data/"+smallCustomer+"/erasure", nil)
}
