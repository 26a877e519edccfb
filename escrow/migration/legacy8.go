package migration

import (
	"fmt"

	"cadastre/query/followed"
	"cadastre/registry"
)

// zoneDeletionsAtLevel8 returns a doubt (see doubts) if importing a zone file would delete names
// that may have come from tables or a deposit. Below registry.LevelSourceLimits, the only signs of
// such names are that the TLD has contacts or has taken a deposit.
func (m *importer) zoneDeletionsAtLevel8(f *mirror) ([]string, error) {
	if !m.delegations.isWholeSource() || m.has(registry.LevelSourceLimits) || f.removals == 0 {
		return nil, nil
	}
	contacts, err := m.Follower.List(m.ctx, &followed.Request{TLD: f.tld.Name, List: followed.Contacts})
	if err != nil || (len(contacts.Items) == 0 && f.tld.Following.Deposit == "") {
		return nil, err
	}
	const text = "The zone file would delete %d names of .%s, which may only be on hold or lack name servers. " +
		"From feature level %d on, names of tables and deposits stay."
	return []string{fmt.Sprintf(text, f.removals, f.tld.Name, registry.LevelSourceLimits)}, nil
}
