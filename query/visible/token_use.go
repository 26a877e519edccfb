package visible

import "cadastre/registry"

// KeepsReminders reports whether the state records when tokens are used and when issued
// certificates expire.
func (v *View) KeepsReminders() bool { return v.tx.FeatureLevel() >= registry.LevelEndReminders }

// UsedTokensOf returns the API tokens in use that a member of staff owns or has created.
func (v *View) UsedTokensOf(staff string) (used []registry.Secret) {
	if !v.seesAllTLDs() {
		return nil
	}
	v.tx.EachLogins(func(l *registry.Logins) {
		for _, t := range l.APITokens {
			isTheirs := (l.Registrar == "" && l.Name == staff) || t.IsCreatedBy(l, "", staff)
			if isTheirs && t.IsInUse(v.tx.LeaderNow()) {
				used = append(used, registry.Secret{ID: t.SecretID(), Holder: l.Name, Purpose: t.Label})
			}
		}
	})
	return used
}
