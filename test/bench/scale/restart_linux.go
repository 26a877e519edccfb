package scale

import (
	"bytes"
	"context"
	"os"
	"time"

	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

// The node is given saveTime, plus saveTimePerName for each name, to save its zone. A small zone is
// never saved.
const (
	saveTime        = 15 * time.Second
	saveTimePerName = 30 * time.Microsecond
)

// timeRestart kills the node once it has saved its zone, and times the next start.
func (n *node) timeRestart(ctx context.Context) error {
	const saved, read = "zone saved for the next start", "zone read from its file"
	deadline := time.Now().Add(saveTime + time.Duration(n.names)*saveTimePerName)
	for !n.hasLogged(saved) && !n.hasLogged(read) && time.Now().Before(deadline) {
		if err := pause.For(ctx, time.Second); err != nil {
			return err
		}
	}
	if err := n.command.Process.Kill(); err != nil {
		return err
	}
	<-n.ended
	n.command = nil
	start, err := n.watch(ctx, n.start, func() error {
		_, err := load.WaitServed(ctx, n.Info.Nodes[0].DNS, n.name(0), time.Now())
		return err
	})
	if err != nil {
		return err
	}
	n.say("from a start after a kill until DNS answers", "%s; from the saved zone: %t", start, n.hasLogged(read))
	return n.awaitIdle(ctx)
}

// hasLogged reports whether the node has logged the text since its start.
func (n *node) hasLogged(text string) bool {
	log, _ := os.ReadFile(n.Info.Nodes[0].Log) // start has made it
	return bytes.Contains(log, []byte(text))
}
