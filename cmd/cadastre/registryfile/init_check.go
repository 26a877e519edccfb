package registryfile

import (
	"net"
	"regexp"
	"slices"
	"strings"

	"cadastre/registry"
)

// standIns returns answers that work whatever was answered before them.
func standIns() answers {
	return answers{
		tld: "example", country: "NL", currency: "EUR", timeZone: "UTC", callingCode: none, letters: none,
		name: "Registry", address: "Quay 1, Town", email: "desk@registry.invalid", registrationNumber: "1",
		taxRate: none, taxNumber: "1", iban: "1", price: "10", directPrice: none,
		nodes: "192.0.2.1", domain: "registry.invalid", relay: "relay.invalid:587", acme: "no",
		backup: none, parentServer: none, secondLevels: none, atExpiry: renews, nameServers: none,
	}
}

// standInHostKey is a valid public key of SSH, for an SFTP server whose own is not asked yet.
const standInHostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// isHost reports whether a text is a name or an IP address, with or without a port.
func isHost(text string) bool {
	host, _, _ := net.SplitHostPort(withDNSPort(text)) // otherwise it is empty
	_, err := registry.ParseTypedName(host)
	return err == nil || net.ParseIP(host) != nil
}

// mistakeIn says what is wrong with the answer to one question, or returns "". Beyond the answer's form, it
// judges by reading the file that the answers up to this one would give.
func (w *answers) mistakeIn(flag string) string {
	switch {
	case flag == "acme" && !slices.Contains([]string{"yes", "y", "no", "n"}, strings.ToLower(w.acme)):
		return "answer yes or no"
	case flag == "tld" && !isHost(strings.TrimPrefix(w.tld, ".")):
		return "give a name such as li"
	case flag == "address" && !strings.Contains(w.address, ","):
		return "put a comma between the street and the city"
	case flag == "domain" && !isHost(w.domain):
		return "give a domain name such as nic.example"
	case flag == "parent-server" && !isHost(w.parentServer):
		return "give one host name or IP address"
	case flag == "at-expiry" && w.atExpiry != renews && w.atExpiry != expires:
		return "answer " + renews + " or " + expires
	}
	if _, mistake := w.buyersByLevel(); flag == "buyers" && mistake != "" {
		return mistake
	}
	trial := standIns()
	given := w.allQuestions()
	for i, q := range trial.allQuestions() {
		*q.answer = *given[i].answer
		if q.flag == flag {
			break
		}
	}
	if flag == "backup" && strings.HasPrefix(w.backup, "sftp:") {
		trial.backupHostKey = standInHostKey
	}
	_, mistakes := parse("answers", trial.text(), ForTrial)
	if len(mistakes) == 0 {
		return ""
	}
	place := regexp.MustCompile(`^answers(:\d+)?: (\[\[\w+\]\] number \d+: )?(key "[^"]*": )?`)
	return place.ReplaceAllString(mistakes[0], "")
}
