package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/raftnode"
)

func withForeignCertificate(t *testing.T, file string) *Config {
	cfg := mustLoad(t, file)
	cfg.TLS = mustLoad(t, preparedNode(t)(nil)).TLS
	return cfg
}

func listFiles(t *testing.T, dir string) (files []string) {
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			files = append(files, fmt.Sprint(path, info.Size(), info.ModTime()))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func requireSameRefusal(t *testing.T, cfg *Config, want string) {
	t.Helper()
	before, checked := listFiles(t, cfg.DataDir), Check(cfg)
	if after := listFiles(t, cfg.DataDir); !slices.Equal(before, after) {
		t.Errorf("the check changed %q to %q", before, after)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	err := Run(ctx, cfg, io.Discard, nil)
	if err == nil || len(checked.Errors) != 1 || !strings.Contains(checked.Errors[0], want) || !strings.Contains(err.Error(), checked.Errors[0]) {
		t.Errorf("the start says %v, the check %q, want %q", err, checked.Errors, want)
	}
}

func TestCheckReadsTheStateAndTheLog(t *testing.T) {
	file := lonelyNode(t)(nil)
	requireSameRefusal(t, withForeignCertificate(t, file), "of another cluster")
	cfg := mustLoad(t, file)
	for _, c := range [][2]string{{"raft/raft.db", "open the log"}, {"store/*/MANIFEST-??????", "is damaged"}} {
		paths, _ := filepath.Glob(filepath.Join(cfg.DataDir, c[0])) // the pattern is valid
		for _, path := range paths {
			if err := os.WriteFile(path, []byte("damage"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		requireSameRefusal(t, cfg, c[1])
	}
}

func TestCheckRefusesAPortThatIsTakenForBothFamilies(t *testing.T) {
	taken, err := net.Listen("tcp", ":0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	address := fmt.Sprint("127.0.0.1:", taken.Addr().(*net.TCPAddr).Port)
	requireSameRefusal(t, mustLoad(t, lonelyNode(t)(map[string]string{"whois": address})), "is in use")
}

func TestCheckJudgesPortsWithTheRightsOfTheNode(t *testing.T) {
	denied := &net.OpError{Err: syscall.EACCES}
	able, everywhere := &serviceUnit{mayBindLowPorts: true}, []socket{{address: netip.MustParseAddrPort("[::]:43")}}
	for name, c := range map[string]struct {
		survey portSurvey
		tried  error
		want   string
	}{
		"no right":              {portSurvey{}, denied, "CAP_NET_BIND_SERVICE"},
		"only the unit has it":  {portSurvey{unit: able}, denied, "<nil>"},
		"only the check has it": {portSurvey{unit: &serviceUnit{}, firstUnprivileged: 1024}, nil, "AmbientCapabilities"},
		"nobody needs it":       {portSurvey{unit: &serviceUnit{}}, nil, "<nil>"},
		"the node has it":       {portSurvey{own: everywhere}, denied, "<nil>"},
		"the node's port":       {portSurvey{own: everywhere}, syscall.EADDRINUSE, "<nil>"},
		"another's, IPv6 only":  {portSurvey{others: everywhere}, nil, "<nil>"},
		"another's, not tried":  {portSurvey{unit: able, others: everywhere}, denied, "another process"},
	} {
		if err := c.survey.judge(listener{"whois.listen", "tcp", "127.0.0.1:43"}, c.tried); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

func TestCheckReadsTheRightsOfTheUnit(t *testing.T) {
	file := preparedNode(t)(nil)
	const ambient, bounding = "AmbientCapabilities=cap_net_bind_service\n", "CapabilityBoundingSet=cap_chown cap_net_bind_service\n"
	units := "Id=cadastre.service\n\nId=cadastre@n1.service\nExecStart={ path=/none ; argv[]=/none server --config " + file + " ; ignore_errors=no }\n"
	for rights, want := range map[string]bool{
		"User=cadastre\n" + ambient + bounding: true, "User=\n" + bounding: true, "User=cadastre\n" + bounding: false, "User=\n" + ambient: false,
	} {
		if unit := parseUnit(units+rights, file); unit == nil || *unit != (serviceUnit{"cadastre@n1.service", want}) {
			t.Errorf("%q: got %+v", rights, unit)
		}
	}
	if unit := parseUnit(units, file+".other"); unit != nil {
		t.Errorf("the unit of another file: %+v", unit)
	}
}

func TestCheckRefusesAFileThatTheNodeCannotWrite(t *testing.T) {
	dir, mode := t.TempDir(), fs.FileMode(0o444)
	if os.Geteuid() == 0 { // root's files in the directory of another user
		mode = 0o644
		if err := os.Chown(dir, 1, 1); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"000001.sst", "LOCK"} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, nil, mode), os.Chmod(path, mode)); err != nil {
			t.Fatal(err)
		}
		if err := checkFileRights(dir); errors.Is(err, fs.ErrPermission) != (name == "LOCK") {
			t.Errorf("with %s: %v", name, err)
		}
	}
}

// The node could not use a file that root has made.
func TestLookingAtAStoppedNodeWritesNothing(t *testing.T) {
	cfg := mustLoad(t, lonelyNode(t)(nil))
	before := listFiles(t, cfg.DataDir)
	if _, err := Inspect(cfg, io.Discard); err != nil {
		t.Fatal(err)
	}
	if _, err := SkipEntry(cfg, raftnode.Skip{Index: 1000}); err == nil || !strings.Contains(err.Error(), "does not have entry 1000") {
		t.Errorf("an entry beyond the log: %v", err)
	}
	if after := listFiles(t, cfg.DataDir); !slices.Equal(before, after) {
		t.Errorf("%q became %q", before, after)
	}
}
