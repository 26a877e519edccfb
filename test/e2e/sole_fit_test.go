package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/devtest"
)

// rotateAuthority replaces the authority of the cluster completely and returns the flags of an
// operator of the new one.
func rotateAuthority(t *testing.T, c *devtest.Cluster, dir string) []string {
	t.Helper()
	ca := filepath.Join(c.Dir, "ca")
	run := func(operator []string, args ...string) {
		t.Helper()
		if r := devtest.Run(t, program(t), append(append([]string{"ca", "rotate", "--dir", ca}, args...), operator...)...); r.Code != cli.ExitOK {
			t.Fatalf("rotate %q: %s\n%s", args, r.Stderr, c.Logs())
		}
	}
	run(operatorOf(t, c, "olga", filepath.Join(dir, "before"), "n1"))
	operator := operatorOf(t, c, "olga", filepath.Join(dir, "after"), "n1")
	run(operator, "--finish")
	return operator
}

// TestStoryWhatComesBackFitsTheFiles restores a backup that is older than the node's certificate,
// and recovers a replica, to which the keys of the lost voter are brought back.
func TestStoryWhatComesBackFitsTheFiles(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--replicas", "1")
	c.Eventually(20*time.Second, "the zone is signed", func() error {
		if answer := keyList(t, c); len(answer.Keys) != 1 || !strings.Contains(answer.SignedAs, "13/") {
			return fmt.Errorf("%d keys, signed as %q", len(answer.Keys), answer.SignedAs)
		}
		return nil
	})
	key := fmt.Sprintf("example %d", keyList(t, c).Keys[0].Tag)
	backup, seal := filepath.Join(t.TempDir(), "monday.backup"), filepath.Join("tls", devcmd.SealFile)
	operator := rotateAuthority(t, c, t.TempDir())
	if r := devtest.Run(t, program(t), append([]string{"backup", "--out", backup}, operator...)...); r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	operator = rotateAuthority(t, c, t.TempDir())
	o := killAll(t, c)
	n1, n2 := o.node("n1"), o.node("n2")
	saved := os.DirFS(filepath.Join(n1.Data, "keys"))
	if err := os.CopyFS(filepath.Join(n2.Data, "keys"), saved); err != nil {
		t.Fatal(err)
	}
	sealKey, err := os.ReadFile(filepath.Join(filepath.Dir(n1.Config), seal))
	if err == nil {
		err = os.WriteFile(filepath.Join(filepath.Dir(n2.Config), seal), sealKey, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	as := func(address string, args ...string) (string, error) {
		r := devtest.Run(t, program(t), append(append(args, operator...), "--addr", address)...)
		if r.Code != cli.ExitOK {
			return "", errors.New(r.Stderr)
		}
		return r.Stdout, nil
	}

	requireLines(t, "recover", o.must("cluster", "recover", "--config", n2.Config, "--yes"), "Node n2 is the only member now", "No longer members: n1")
	o.start("n2")
	c.Eventually(20*time.Second, "n2 is a voter and keeps the key", func() error {
		members, err := as(n2.Admin, "cluster", "members")
		if err == nil && !strings.Contains(members, "voter") {
			err = errors.New(members)
		}
		if err != nil {
			return err
		}
		text, err := as(n2.Admin, "key", "list", "example", "--json")
		if err != nil {
			return err
		}
		var answer keyListAnswer
		if err := json.Unmarshal([]byte(text), &answer); err != nil {
			return err
		}
		if len(answer.Keys) != 1 || fmt.Sprint(answer.Keys[0].HeldBy) != "[n2]" {
			return errors.New(text)
		}
		return nil
	})
	o.stop("n2")

	o.loseData("n1")
	requireLines(t, "restore", o.restore("--from", backup, "--config", n1.Config),
		"The cluster now trusts the CAs", "Keys of zones that are not here: "+key+".")
	operator = operatorOf(t, c, "olga", t.TempDir(), "n1")
	o.start("n1")
	c.Eventually(20*time.Second, "an operator of the present authority gets in", func() error {
		_, err := as(n1.Admin, "cluster", "members")
		return err
	})
}
