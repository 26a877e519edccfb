package registryfile

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/internal/shellword"
	"cadastre/query/texts"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// answers holds what "cadastre init" is told, by flags or at a terminal.
type answers struct {
	tld, country, currency, timeZone, callingCode, letters string
	name, address, email, registrationNumber               string
	taxRate, taxNumber, iban, price, directPrice           string
	nodes, domain, relay, acme                             string
	backup, backupHostKey, parentServer                    string
	secondLevels, buyers, atExpiry, nameServers            string
}

// question is one question of "cadastre init". It fills one field of answers, and a flag can answer
// it.
type question struct {
	flag, text string
	answer     *string
	// propose returns the answer that follows from the earlier answers. isSettled is set if the
	// question then need not be asked.
	propose func() (proposal string, isSettled bool)
}

// none is the answer that leaves something out.
const none = "none"

// The answers to what happens at expiry.
const (
	renews  = "renew"
	expires = "expire"
)

func (w *answers) questions() []question {
	settled := func(value func(country) string, otherwise string) func() (string, bool) {
		return func() (string, bool) {
			proposal := cmp.Or(value(proposalFor(w.countryCode())), otherwise)
			return proposal, proposal != ""
		}
	}
	suggest := func(value string) func() (string, bool) { return func() (string, bool) { return value, false } }
	return []question{
		{"tld", "name of the TLD", &w.tld, suggest("")},
		{"country", "country of the registry, in two letters or by its English name", &w.country,
			func() (string, bool) { return w.countryOfTLD(), w.countryOfTLD() != "" }},
		{"currency", "currency, such as EUR", &w.currency, settled(func(c country) string { return c.currency }, "")},
		{"time-zone", "time zone, such as Europe/Lisbon", &w.timeZone, settled(func(c country) string { return c.timeZone }, "")},
		{"calling-code", "calling code, such as +351", &w.callingCode, settled(func(c country) string { return c.callingCode }, none)},
		{"letters", "letters that names may have beyond a to z, or the tag of a table of \"cadastre tld tables\", or none", &w.letters, settled(func(c country) string { return c.letters }, none)},
		{"name", "legal name of the registry", &w.name, suggest("")},
		{"address", "its address, as \"street, postal code, city\" or \"street, city\"", &w.address, suggest("")},
		{"email", "its e-mail address", &w.email, suggest("")},
		{"registration-number", "its number in the register of companies", &w.registrationNumber, suggest("")},
		{"tax-rate", "its rate of VAT in percent, or none", &w.taxRate, suggest("")},
		{"tax-number", "its tax number", &w.taxNumber, func() (string, bool) { return "", w.taxRate == none }},
		{"iban", "its IBAN or account number", &w.iban, suggest("")},
		{"price", "price of a name for a year, for registrars and without tax, such as 12.50 or 1500", &w.price, suggest("")},
		{"direct-price", "price of a name for a year, for customers who buy from you directly and with tax, or none if you sell only through registrars", &w.directPrice, suggest("")},
		{"nodes", "IPv4 address of each node, each followed by its IPv6 address if it has one", &w.nodes, suggest("")},
		{"domain", "domain under which epp, console, my and rdap are the host names of the services", &w.domain, func() (string, bool) {
			_, domain, _ := strings.Cut(w.email, "@")
			return domain, false
		}},
		{"relay", "mail relay, as user@host:port, or as host:port if it needs no login", &w.relay, suggest("")},
		{"acme", "whether the nodes get their web certificates from Let's Encrypt, whose terms you then accept (yes or no)", &w.acme, suggest("")},
		{"backup", "storage for backups, as https://HOST/BUCKET for S3, sftp://USER@HOST/DIRECTORY or a directory, or none", &w.backup, suggest(none)},
		{"backup-host-key", "public key of that SFTP server, as one line of ssh-keyscan", &w.backupHostKey, func() (string, bool) {
			return "", !strings.HasPrefix(w.backup, "sftp:")
		}},
	}
}

// optionalQuestions returns the questions that are asked last. If the input has ended, each takes
// its proposal.
func (w *answers) optionalQuestions() []question {
	proposeNone := func() (string, bool) { return none, false }
	return []question{
		{"parent-server", "server of the parent zone, such as k.root-servers.net, that the nodes ask every ten minutes to check " +
			"the delegation and to confirm DS records for you, or none", &w.parentServer, func() (string, bool) { return w.proposedParent(), false }},
		{"second-levels", "second levels under which you register names too, such as \"co org\", or none", &w.secondLevels, proposeNone},
		{"buyers", "who may buy in each second level, as LEVEL=anybody, or as LEVEL=review if staff must approve each order",
			&w.buyers, func() (string, bool) { return w.proposedBuyers(), len(w.levelNames()) == 0 }},
		{"at-expiry", "what a registrar's name does if it is not renewed in time: renew at the registrar's cost, or expire",
			&w.atExpiry, func() (string, bool) { return renews, false }},
		{"name-servers", "present name servers of the TLD if they are to stay, each as HOST or HOST=ADDRESS,ADDRESS, " +
			"or none if the nodes replace them", &w.nameServers, proposeNone},
	}
}

func (w *answers) allQuestions() []question { return append(w.questions(), w.optionalQuestions()...) }

// rootServer is a name server of the root zone, which is the parent of every real TLD.
const rootServer = "k.root-servers.net"

// proposedParent returns a server of the root, unless the TLD is known not to be there: it has several
// labels, or a name that is kept for tests and private use (RFC 6761, ISO 3166-1).
func (w *answers) proposedParent() string {
	private := regexp.MustCompile(`^(example|test|invalid|localhost|local|internal|onion|alt|home|corp|lan|aa|q[m-z]|x[a-z]|zz)$`)
	name, err := registry.ParseTypedName(strings.TrimPrefix(w.tld, "."))
	if err != nil || name.Labels() > 1 || private.MatchString(string(name)) {
		return none
	}
	return rootServer
}

// countryCode returns the two letters of the registry's country.
func (w *answers) countryCode() string {
	code, _ := typed.Country(w.country, texts.Locale{Language: texts.English}) // what is no country is refused with the other answers
	return cmp.Or(code, strings.ToUpper(w.country))
}

// countryOfTLD returns the country code of the TLD, or "" if it is not a country-code TLD.
func (w *answers) countryOfTLD() string {
	name, err := registry.ParseTypedName(strings.TrimPrefix(w.tld, "."))
	if err != nil {
		return ""
	}
	return document.CountryOf(name)
}

// NewInitCommand returns the command "init".
func NewInitCommand(a *cli.App) *cobra.Command {
	var (
		w   answers
		out string
	)
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Write the file that describes a new registry",
		Long: `Asks about your registry and writes registry.toml, which "cadastre setup -f" and "cadastre dev -f" read.
A flag answers its question. At a terminal, it asks again if an answer does not work. From the country, it proposes the currency, the time zone, the calling
code and the letters of names. For a real TLD it proposes to watch the root, and for second levels such as gov a
review of each order. It connects to nothing, and overwrites no file.`,
		Example: "  cadastre init\n  cadastre init --tld li --price 12.00 --direct-price none",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if _, err := os.Lstat(out); err == nil {
				return fmt.Errorf("%s exists already: edit it, or choose another file with --out", out)
			}
			if err := w.complete(a, a.IsInteractive()); err != nil {
				return err
			}
			return w.write(a, out)
		},
	}
	for _, q := range w.allQuestions() {
		cmd.Flags().StringVar(q.answer, q.flag, "", q.text)
	}
	cmd.Flags().StringVar(&out, "out", "registry.toml", "the file to write")
	return cmd
}

// complete asks the questions that the flags leave open. If canAsk is false, it takes the
// proposals, and returns an error that names the flags that are still missing.
func (w *answers) complete(a *cli.App, canAsk bool) error {
	var missing []string
	input := bufio.NewScanner(a.Stdin)
	for _, q := range w.questions() {
		proposal, isSettled := q.propose()
		switch {
		case *q.answer != "" && !canAsk:
		case *q.answer == "" && (isSettled || (!canAsk && proposal != "")):
			*q.answer = proposal
			if proposal != "" {
				a.Printf("Proposed %s: %s (to be changed in the file, or with --%s)\n", strings.ReplaceAll(q.flag, "-", " "), proposal, q.flag)
			}
		case !canAsk:
			missing = append(missing, "--"+q.flag)
		default:
			if err := w.ask(a, input, q, proposal); err != nil {
				return err
			}
		}
	}
	if len(missing) > 0 {
		return &cli.UsageError{Reason: "without a terminal, give " + strings.Join(missing, ", ")}
	}
	for _, q := range w.optionalQuestions() {
		proposal, isSettled := q.propose()
		if canAsk && (!isSettled || *q.answer != "") && w.ask(a, input, q, proposal) != nil {
			if err := input.Err(); err != nil {
				return err
			}
			a.Printf("%s\n", proposal)
		}
		*q.answer = cmp.Or(*q.answer, proposal)
	}
	return nil
}

// ask repeats a question until its answer is valid. It also checks an answer that a flag has given.
func (w *answers) ask(a *cli.App, input *bufio.Scanner, q question, proposal string) error {
	prompt := strings.ToUpper(q.text[:1]) + q.text[1:]
	if proposal != "" {
		prompt += " [" + proposal + "]"
	}
	for {
		if *q.answer != "" {
			mistake := w.mistakeIn(q.flag)
			if mistake == "" {
				return nil
			}
			a.Printf("%s does not work: %s\n", cli.Printable(*q.answer), cli.Printable(mistake))
			*q.answer = ""
		}
		a.Printf("%s: ", prompt)
		if !input.Scan() {
			return cmp.Or(input.Err(), errors.New("the answers ended, so nothing was written"))
		}
		*q.answer = cmp.Or(strings.TrimSpace(input.Text()), proposal)
	}
}

// write writes registry.toml from the answers and checks it. A file with mistakes is kept too, so
// that nobody has to answer again.
func (w *answers) write(a *cli.App, path string) error {
	if w.atExpiry != renews && w.atExpiry != expires {
		return &cli.UsageError{Reason: "--at-expiry: " + w.mistakeIn("at-expiry")}
	}
	if _, mistake := w.buyersByLevel(); mistake != "" {
		return &cli.UsageError{Reason: "--buyers: " + mistake}
	}
	if err := cli.WriteAtomic(path, w.text(), 0o644); err != nil {
		return err
	}
	a.Printf("Wrote %s.\n", path)
	f, err := Read(a, path, ForTrial)
	if err != nil {
		return err
	}
	for _, level := range f.secondLevels {
		tldcmd.PrintBuyers(a, level.tld)
	}
	next := fmt.Sprintf("Nodes in it: %d. Read it, and change what does not suit you.", len(f.Nodes))
	if password := f.Shared.Mail.PasswordFile; password != "" {
		next += " Save the relay's password beside it, in a file named " + password + "."
	}
	if backup := &f.Shared.Backup; backup.HostKey != "" {
		next += " Save the private SSH key for the storage beside it, in a file named " + backup.LoginFile + "."
	} else if backup.LoginFile != "" {
		next += " Save the storage's ACCESS-KEY:SECRET-KEY beside it, in a file named " + backup.LoginFile + "."
	}
	if parent := f.TLD.Policy.Signing.ParentServer; parent != "" {
		next += " The nodes will ask " + parent + " about the delegation every ten minutes."
	}
	if w.nameServers != none {
		next += " Your name servers must copy the zone from the nodes: see docs/operators/dns.md."
	}
	if domain, err := registry.ParseTypedName(w.domain); err == nil && (domain == f.TLD.Name || domain.IsBelow(f.TLD.Name)) {
		next += fmt.Sprintf("\nThe host names epp, console, my and rdap under %s lie in your own TLD, and the file gives them no addresses: "+
			`see docs/operators/dns.md, "Publish the registry's own names".`, domain)
	}
	file := shellword.Quote(path)
	return a.PrintResult(map[string]string{"file": path},
		fmt.Sprintf("%s\n\n  cadastre dev --dir trial -f %s   # try it on this machine\n  cadastre setup -f %[2]s             # set it up", next, file))
}
