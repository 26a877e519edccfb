package visible

import "cadastre/registry"

// KeepsReminders reports whether the state records the use of tokens and the ends of issued certificates.
func (v *View) KeepsReminders() bool { return v.tx.FeatureLevel() >= registry.LevelEndReminders }

// UsedTokensOf returns the tokens in use that a member of staff has or has made.
func (v *View) UsedTokensOf(staff string) (used []registry.Secret) {
	if !v.seesAllTLDs() {
		return nil
	}
	v.tx.EachLogins(func(l *registry.Logins) {
		for _, t := range l.APITokens {
			isTheirs := l.Registrar == "" && l.Name == staff || t.IsCreatedBy(l, "", staff)
			if isTheirs && t.IsInUse(v.tx.LeaderNow()) {
				used = append(used, registry.Secret{ID: t.SecretID(), Holder: l.Name, Purpose: t.Label})
			}
		}
	})
	return used
}
