package document

import (
	"fmt"
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
)

// launchPhase is a phase of the launch of a TLD as operators write it.
type launchPhase struct {
	Type            string         `toml:"type" json:"type" required:"yes" range:"sunrise, landrush, claims, open, custom" doc:"This is the kind of phase."`
	Name            string         `toml:"name" json:"name" doc:"This names a custom phase, or a sub-phase of another kind. A custom phase must have a name."`
	StartsAt        timetext.Value `toml:"starts_at" json:"starts_at" is:"time" doc:"The phase starts at this time, for example 2027-01-01T00:00:00Z. If it is empty, the phase has already started."`
	EndsAt          timetext.Value `toml:"ends_at" json:"ends_at" is:"time" doc:"The phase ends at this time. If it is empty, the phase does not end."`
	Applications    bool           `toml:"applications" json:"applications" doc:"If true, registrars submit applications and staff decide who gets each name. If false, the first request gets the name. In a sunrise, that request needs a signed mark. It must be false for open."`
	NoticeRequired  bool           `toml:"notice_required" json:"notice_required" doc:"If true, every registration must include an accepted trademark claims notice."`
	NoticeHours     uint32         `toml:"notice_hours,omitempty" json:"notice_hours,omitempty" range:"1 to 8760" omitted:"48" doc:"In a claims phase or a qualified launch, the notice for a label on the claims list may have been accepted at most this many hours before the create."`
	QualifiedLaunch bool           `toml:"qualified_launch,omitempty" json:"qualified_launch,omitempty" doc:"If true, this custom phase with applications follows ICANN's qualified launch program: it takes signed marks and claims notices, and its names are reported as such."`
}

func launchPhases(phases []registry.LaunchPhase) []launchPhase {
	documents := []launchPhase{}
	for i := range phases {
		p := &phases[i]
		documents = append(documents, launchPhase{
			Type: p.Type, Name: p.Name, StartsAt: timetext.Value(optionalTime(p.StartsAt)), EndsAt: timetext.Value(optionalTime(p.EndsAt)),
			Applications: p.Applications, NoticeRequired: p.NoticeRequired, NoticeHours: p.NoticeHours, QualifiedLaunch: p.IsQualifiedLaunch,
		})
	}
	return documents
}

func optionalTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func parseLaunchPhases(key string, documents []launchPhase) ([]registry.LaunchPhase, error) {
	var phases []registry.LaunchPhase
	for i := range documents {
		input := &documents[i]
		phase := registry.LaunchPhase{
			Phase: registry.Phase{Type: input.Type, Name: input.Name}, Applications: input.Applications, NoticeRequired: input.NoticeRequired,
			NoticeHours: input.NoticeHours, IsQualifiedLaunch: input.QualifiedLaunch, IsFirstComeSunrise: input.Type == registry.PhaseSunrise && !input.Applications,
		}
		for _, bound := range []struct {
			key  string
			text timetext.Value
			into *time.Time
		}{{"starts_at", input.StartsAt, &phase.StartsAt}, {"ends_at", input.EndsAt, &phase.EndsAt}} {
			if bound.text == "" {
				continue
			}
			at, err := timetext.Parse(string(bound.text))
			if err != nil {
				return nil, fmt.Errorf("key \"%s.%s\" of %s: %w", key, bound.key, phase.Phase, err)
			}
			*bound.into = at.UTC().Truncate(time.Millisecond)
		}
		phases = append(phases, phase)
	}
	return phases, nil
}
