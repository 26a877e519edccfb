package rehearsal

import (
	"strings"
	"testing"

	"cadastre/admin/calendar"
	"cadastre/registry"
)

func TestWayOfAnUpgrade(t *testing.T) {
	const previous, older = registry.PreviousReleaseLevel, registry.PreviousReleaseLevel - 1
	for _, tt := range []struct {
		name      string
		level     uint32
		supported map[string]uint32
		want      calendar.Way
		advice    string
	}{
		{"the previous release at a low level", 4, map[string]uint32{"n1": previous, "n2": previous}, calendar.WayRolling, "Upgrade one node at a time, and"},
		{"a rolling upgrade has begun", previous, map[string]uint32{"n1": registry.MaxFeatureLevel, "n2": previous}, calendar.WayRolling, "one node at a time, and"},
		{"the level vouches for a silent node", previous, map[string]uint32{"n1": previous}, calendar.WayRolling, "one node at a time, and"},
		{"one node was left behind", older, map[string]uint32{"n1": previous, "n2": older}, calendar.WayStopped, "runs on n2. Stop all nodes"},
		{"one old node decides", older, map[string]uint32{"n1": older}, calendar.WayStopped, "runs on n1. Stop all nodes"},
		{"a silent node may be old", older, map[string]uint32{"n1": previous}, calendar.WayUnknown, "The release on n2 is not known"},
	} {
		report := &calendar.Report{Upgrade: &calendar.Upgrade{IsSame: true, LevelBefore: tt.level}}
		chooseWay(report.Upgrade, []string{"n1", "n2"}, tt.supported)
		if text := strings.Join(report.Summary(), "\n"); report.Upgrade.Way != tt.want || !strings.Contains(text, tt.advice) {
			t.Errorf("%s: the way is %s, want %s and %q in:\n%s", tt.name, report.Upgrade.Way, tt.want, tt.advice, text)
		}
	}
}
