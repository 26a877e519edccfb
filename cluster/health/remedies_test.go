package health

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
)

const printsNoCommand = "it prints no command"

// untriedRemedies has, by the reason, the kinds of findings whose advice no story takes from the status
// and runs. A rule of metricRules needs an entry only if it prints a command.
var untriedRemedies = map[string][]string{
	printsNoCommand: {
		"NoLeader", "CutOff", "NodeProblem", "NodeLags", "DiskLow", "ClocksDiffer", "TwoLeaders", "Unread", "BackupMissing",
		"EscrowNoSender", "SecondaryAhead", "HeartbeatFails", "NoAlarms", "PinnedCertificate", "APIToken", "EscrowKey",
		"OffsiteFails", "OffsiteStale", "OffsiteStopped", "OffsiteVersionsUnknown", "ParentUnwatched", "ReleaseTooOld",
	},
	"the command only shows the cause, which a person has to remove": {
		"LeaderSilent", "CommitSlow", "MailBroken", "MailFailed", "AlarmUndelivered", "TrademarkListStale",
		"TrademarkReportsLate", "TrademarkReportsRejected", "ClosingWaits", "ZoneNotPublished", "SignaturesNotRenewed",
		"SignaturesExpire", "DNSServerFailures", "TransfersFail", "Unconfirmed", "PlanStopped", "TLDFollows",
		"WebhookFails", "DataRequestOverdue", "ChangeSurge", "RegistrarChangesHeld", "TLDRemoval", "Deposit",
		"SecondaryBehind", "BackupUnusable", "NamesWaitForBooks", "NamesWithoutHolder", "ErasureSlow",
	},
	"the command is a stopgap, and the finding stays": {"NoBackups", "BackupStale", "TokenOutOfReach"},
	"the command is due only after hours or days of the machine's clock": {
		"GossipRotationUnfinished", "MonthlyReportsUnsent", "MailRefused",
	},
	"TestUnderSystemd follows it, with a further machine":          {"FewVoters", "VoterMissing"},
	"TestStoryRecoveryOverSFTP runs its command":                   {"DrillDue", "OffsiteHeld", "LostSalesKept", "RegistrarsHeld"},
	"only the data of 0.2.0 can have such a record":                {"RecordLeftOut"},
	"TestStoryStatusLeadsThroughAStolenAndALostKey runs its steps": {"ZoneKeys"},
}

// namedIn returns the first group of each match in the files.
func namedIn(t *testing.T, files, pattern string) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	paths, _ := filepath.Glob(files) // the pattern is valid
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
			names[string(match[1])] = true
		}
	}
	return names
}

func TestEveryRemedyIsTried(t *testing.T) {
	kinds := namedIn(t, "*.go", `\btopic:\s+Topic\w+,\s+kind:\s+(?:"|kind)(\w+)"?,`)
	for _, rule := range metricRules {
		if strings.Contains(rule.text+rule.command, "cadastre ") {
			kinds[kindOf(&clusterpb.NodeFinding{Alert: rule.alert})] = true
		}
	}
	isCovered := namedIn(t, "../../test/e2e/*_test.go", `\.remedy\("(\w+)/`)
	for _, untried := range untriedRemedies {
		for _, kind := range untried {
			if isCovered[kind] || !kinds[kind] {
				t.Errorf("%s is tried, named twice or gone: take it out of untriedRemedies", kind)
			}
			isCovered[kind] = true
		}
	}
	for kind := range kinds {
		if !isCovered[kind] {
			t.Errorf("try the advice of %s in test/e2e/remedies_test.go, or give a reason in untriedRemedies", kind)
		}
	}
	for _, cause := range troubles() {
		for _, f := range FindingsOf(overviewWith(cause)) {
			if strings.Contains(f.Command, "cadastre ") && slices.Contains(untriedRemedies[printsNoCommand], kindOfKey(f.Key)) {
				t.Errorf("%s does print a command: %s", f.Key, f.Command)
			}
		}
	}
}
