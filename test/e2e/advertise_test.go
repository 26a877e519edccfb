package e2e

import (
	"errors"
	"os"
	"strings"
	"testing"

	"cadastre/test/devtest"
)

// TestStoryWrongAdvertisedAddress has two nodes tell the others addresses at which nobody is: the
// cluster goes on with those that it has, and says what is wrong.
func TestStoryWrongAdvertisedAddress(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	o := killAll(t, c)
	const nowhere = "127.0.0.1:1"
	for id, change := range map[string]func(config string) string{
		"n1": func(config string) string { return config },
		"n2": func(config string) string {
			return strings.Replace(config, "advertise = '"+o.node("n2").Raft+"'", "advertise = '"+nowhere+"'", 1)
		},
		"n3": func(config string) string {
			return strings.Replace(config, "advertise = '"+o.node("n3").Admin+"'", "advertise = '"+nowhere+"'", 1)
		},
	} {
		text, err := os.ReadFile(o.node(id).Config)
		if err != nil {
			t.Fatal(err)
		}
		changed := change(string(text))
		if id != "n1" && changed == string(text) {
			t.Fatalf("%s advertises no address: %s", id, text)
		}
		if err := os.WriteFile(o.node(id).Config, []byte(changed), 0o600); err != nil {
			t.Fatal(err)
		}
		o.start(id)
	}
	o.waitVoters("n1", 3)
	// Whoever leads is believed, so that the one with the right address has to.
	c.Eventually(faultTimeout, "n1 leads", func() error {
		answer, err := o.members("n1")
		if err == nil && answer.Leader != "n1" {
			o.operate("n1", "cluster", "transfer-leader", "n1")
			err = errors.New(answer.Leader + " leads")
		}
		return err
	})
	for _, command := range [][]string{{"cluster", "members"}, {"status"}} {
		c.Eventually(faultTimeout, strings.Join(command, " ")+" shows both addresses", func() error {
			r := devtest.Run(t, program(t), append(command, "--addr", o.node("n1").Admin, "--ca", o.info.CA, "--cert", o.info.Operator.Cert, "--key", o.info.Operator.Key)...)
			if !strings.Contains(r.Stdout, "check raft.advertise") || !strings.Contains(r.Stdout, "check grpc.advertise") {
				return errors.New(r.Stdout + r.Stderr)
			}
			return nil
		})
	}
}
