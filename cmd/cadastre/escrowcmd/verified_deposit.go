package escrowcmd

import (
	"fmt"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
)

// VerifyFullDeposit checks the files of one deposit as "escrow verify" does. It fails unless they
// are an intact full deposit of the TLD. Findings of ICANN's tests in the data are only printed,
// because a country-code TLD need not pass those tests. keyFile is needed for an encrypted deposit.
func VerifyFullDeposit(a *cli.App, tld string, paths []string, keyFile string) (*fsmpb.VerifiedDeposit, error) {
	check := &depositCheck{}
	if err := check.readKeys(keyFile, ""); err != nil {
		return nil, err
	}
	deposits, err := escrow.GroupFiles(expandDirs(paths))
	if err != nil {
		return nil, err
	}
	if len(deposits) != 1 {
		return nil, &cli.UsageError{Reason: fmt.Sprintf("--deposit names %d deposits: give the file or the parts of one", len(deposits))}
	}
	file := deposits[0][0]
	report, err := check.deposit(deposits[0])
	switch {
	case err != nil:
		return nil, err
	case report.Broken != nil || report.ID == "":
		return nil, fmt.Errorf("%s is damaged or cannot be read, so nothing is removed: %s", file, report.Text())
	case report.TLD != tld || !report.IsWhole():
		return nil, fmt.Errorf("%s is not a full deposit of all of .%s; write one: cadastre escrow write %[2]s --all-registrars", file, tld)
	case len(report.Findings) > 0:
		a.Printf("%s is intact, but its recipient should know these findings: %s", file, report.Text())
	}
	return &fsmpb.VerifiedDeposit{Id: report.ID, WatermarkMs: report.Watermark.UnixMilli(), Domains: report.Domains()}, nil
}
