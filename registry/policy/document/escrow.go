package document

import (
	"cmp"
	"strings"

	"cadastre/registry"
)

// parseEscrow takes recipients as people paste them: keys may be indented, and have the line ends
// of Windows.
func parseEscrow(_ string, input []registry.EscrowRecipient) (recipients []registry.EscrowRecipient, _ error) {
	for _, r := range input {
		r.Type = cmp.Or(r.Type, registry.DepositFull)
		r.Day = strings.ToLower(r.Day)
		r.HostKey, r.PGPKey = trimLines(r.HostKey), trimLines(r.PGPKey)
		recipients = append(recipients, r)
	}
	return recipients, nil
}

func trimLines(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return strings.Join(lines, "\n")
}
