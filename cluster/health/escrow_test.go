package health

import (
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
)

func TestAHeldDepositIsAFindingAtOnce(t *testing.T) {
	midnight := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	d := &clusterpb.EscrowDeposit{Open: true, DueAtMs: midnight.Add(24 * time.Hour).UnixMilli()}
	if urgency, _, text := judgeDeposit(d, midnight); urgency != "" {
		t.Errorf("a deposit that has just fallen due %s", text)
	}
	d.Held = true
	if urgency, _, text := judgeDeposit(d, midnight); urgency != Soon || !strings.Contains(text, "a restore holds it") {
		t.Errorf("a held deposit has the urgency %q and the text %q", urgency, text)
	}
}
