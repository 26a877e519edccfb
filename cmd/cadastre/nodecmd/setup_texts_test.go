package nodecmd

import (
	"net/url"
	"testing"
)

// A node that joins with the printed command must serve the console and save backups like the first.
func TestJoinCommandRepeatsTheOptionsOfTheFirstNode(t *testing.T) {
	s := &setup{dir: "/srv/cadastre", console: &url.URL{Scheme: "https", Host: "console.example", Path: "/"}, backupDir: "/srv/backups"}
	const want = " --dir /srv/cadastre --console-url https://console.example/ --backup-dir /srv/backups"
	if got := s.sharedOptions(); got != want {
		t.Errorf("options %q, want %q", got, want)
	}
}
