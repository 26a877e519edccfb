package escrowcmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// importRun is an import under way.
type importRun struct {
	client  *cli.Client
	options *importOptions
	state   *importState
	report  *skipReport
	jobs    []importJob
	bar     *cli.ProgressBar
	saved   time.Time
	advice  string // what is left to the operator, if anything
}

// run does the jobs that are left, some calls at a time, wave after wave.
func (r *importRun) run(ctx context.Context) error {
	for r.state.Done < len(r.jobs) {
		round, wave := r.jobs[r.state.Done:], r.jobs[r.state.Done].wave
		round = round[:min(len(round), importBatch*importCalls)]
		for i := range round {
			if round[i].wave != wave {
				round = round[:i]
				break
			}
		}
		if err := r.round(ctx, round); err != nil {
			return err
		}
	}
	return nil
}

// nextCommands returns the commands of as many of the first jobs as one call takes.
func (r *importRun) nextCommands(jobs []importJob) (commands []*fsmpb.Command) {
	for i, bytes := 0, 0; i < min(len(jobs), importBatch) && bytes < migration.CallBytes; i++ {
		command := jobs[i].command(r.options)
		commands = append(commands, command)
		bytes += proto.Size(command)
	}
	return commands
}

// send makes one call and returns a result for each command. Oversized ones are refused here, since
// they would fail the whole call.
func (r *importRun) send(ctx context.Context, commands ...*fsmpb.Command) ([]*fsmpb.Result, error) {
	results, request := make([]*fsmpb.Result, len(commands)), &clusterpb.ZoneImportRequest{Reason: r.options.reason}
	for i, command := range commands {
		if results[i] = refuseOversized(command, r.options.reason); results[i] == nil {
			request.Commands = append(request.Commands, command)
		}
	}
	response, err := callImport(ctx, r.client, request)
	if err != nil {
		return nil, err
	}
	answers := response.GetResults()
	for i := range results {
		if results[i] == nil {
			results[i], answers = answers[0], answers[1:]
		}
	}
	return results, nil
}

// refuseOversized returns the refusal that a node would give a domain which alone is more than a
// call should bring, and nil for a command that can be sent. The rules of shape bound the size.
func refuseOversized(command *fsmpb.Command, reason string) *fsmpb.Result {
	if command.GetDomainImport() == nil || proto.Size(command) <= migration.CallBytes {
		return nil
	}
	const standIn = "unused" // for the ROIDs, which the node chooses
	domain := proto.CloneOf(command.GetDomainImport())
	domain.Roid = standIn
	for _, host := range domain.GetHosts() {
		host.Roid = standIn
	}
	refused, isRefused := errors.AsType[*registry.Error](fsm.Lookup(&fsmpb.Command{Reason: reason, Body: &fsmpb.Command_DomainImport{DomainImport: domain}}).Validate())
	if !isRefused {
		return nil
	}
	return &fsmpb.Result{Code: uint32(refused.Code), Errors: []*fsmpb.FieldError{{Field: refused.Field, Value: refused.Value, Reason: refused.Reason}}}
}

// round does some jobs and waits for all of them, so that what is done is always the beginning of the list.
func (r *importRun) round(ctx context.Context, jobs []importJob) error {
	results := make([]*fsmpb.Result, len(jobs))
	group, calls := errgroup.WithContext(ctx)
	group.SetLimit(importCalls)
	for from := 0; from < len(jobs); {
		commands, places := r.nextCommands(jobs[from:]), results[from:]
		from += len(commands)
		group.Go(func() error {
			answers, err := r.send(calls, commands...)
			copy(places, answers)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i := range jobs {
		result, err := r.settle(ctx, &jobs[i], results[i])
		if err != nil {
			return err
		}
		r.count(&jobs[i], result)
	}
	r.state.Done += len(jobs)
	r.bar.Update("importing", int64(r.state.Done), int64(len(r.jobs)), fmt.Sprintf("%d objects", len(r.jobs)))
	if time.Since(r.saved) < importSaveEvery {
		return nil
	}
	r.saved = time.Now()
	return errors.Join(r.report.flush(), r.save())
}

// settle has a refused name registered without what was refused of it, which is told: a name is not left out for the sake of one
// of its servers. After a corrected file it completes what the one before has left.
func (r *importRun) settle(ctx context.Context, job *importJob, result *fsmpb.Result) (*fsmpb.Result, error) {
	for job.delegation != nil {
		refused, is := errors.AsType[*registry.Error](fsm.ResultError(result))
		switch {
		case !is:
			return result, nil
		case refused.Code == registry.CodeObjectExists && r.state.Corrected && !job.complete:
			job.complete = true
		case refused.Field == "ns" && job.leaveOut(registry.DomainName(refused.Value)):
			r.lack(job.line, job.name(), fmt.Sprintf("without its name server %s: %s", refused.Value, refused.Reason))
		default:
			return result, nil
		}
		answers, err := r.send(ctx, job.command(r.options))
		if err != nil {
			return nil, err
		}
		result = answers[0]
	}
	return result, nil
}

// lack notes that a name is there, but not as the file has it.
func (r *importRun) lack(line int, name, reason string) {
	r.state.Incomplete++
	r.skip(line, name, reason)
}

// count notes what became of a job.
func (r *importRun) count(job *importJob, result *fsmpb.Result) {
	err := fsm.ResultError(result)
	switch {
	case err != nil:
		r.state.Refused++
		r.skip(job.line, job.name(), err.Error())
	case result.GetRoid() != "":
		r.state.Created++
	default:
		if r.state.Present++; len(result.GetImported()) > 0 {
			r.state.Noted++
			r.skip(job.line, job.name(), "corrected: it has the name servers, addresses and DS records of this file now")
		}
	}
}

func (r *importRun) skip(line int, name, reason string) { r.report.add(line, name, reason) }

// ImportSummary is the result as --json prints it.
type ImportSummary struct {
	TLD         string `json:"tld"`
	Records     int    `json:"records"`
	Delegations int    `json:"delegations"`
	Created     int    `json:"created"`
	Present     int    `json:"present"`
	Refused     int    `json:"refused"`
	Incomplete  int    `json:"incomplete"` // what names lack that are there
	NotImported int    `json:"not_imported"`
	Report      string `json:"report,omitempty"`
	// A dry run has its findings here, and no report.
	DryRun   bool     `json:"dry_run,omitempty"`
	Findings []string `json:"findings,omitempty"`
}

func (r *importRun) summary(c *zone.Contents) *ImportSummary {
	s := &ImportSummary{
		TLD: string(c.TLD), Records: c.Records, Delegations: len(c.Delegations), Created: r.state.Created, Present: r.state.Present,
		Refused: r.state.Refused, Incomplete: r.state.Incomplete, NotImported: len(c.Skipped),
	}
	if !s.isWhole() || r.state.Noted > 0 {
		s.Report = r.options.report
	}
	return s
}

// isWhole says whether all that the file delegates is here as the file has it.
func (s *ImportSummary) isWhole() bool { return s.Refused+s.Incomplete+s.NotImported == 0 }

func (r *importRun) text(c *zone.Contents) string {
	var b strings.Builder
	s := r.summary(c)
	fmt.Fprintf(&b, "Imported %s: %d delegations in %d records. %d objects were created, %d were there or completed, %d were refused, %d are incomplete; %d names in the file are not delegations.\n",
		s.TLD, s.Delegations, s.Records, s.Created, s.Present, s.Refused, s.Incomplete, s.NotImported)
	b.WriteString(r.advice)
	for _, line := range r.report.first {
		b.WriteString("  " + line + "\n")
	}
	if s.Report != "" {
		fmt.Fprintf(&b, "All that was skipped, and why, is in %s.\n", s.Report)
	}
	return b.String()
}

// skipReport lists what was skipped: line, name and reason, with tabs between.
type skipReport struct {
	f     *os.File
	w     *bufio.Writer
	first []string
}

func openReport(path string, goOn bool) (*skipReport, error) {
	mode := os.O_CREATE | os.O_WRONLY | os.O_TRUNC
	if goOn {
		mode = os.O_CREATE | os.O_WRONLY | os.O_APPEND
	}
	f, err := os.OpenFile(path, mode, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the report of the import: %w", err)
	}
	return &skipReport{f: f, w: bufio.NewWriter(f)}, nil
}

func (s *skipReport) add(line int, name, reason string) {
	text := fmt.Sprintf("line %d\t%s\t%s", line, name, reason)
	if line == 0 {
		text = fmt.Sprintf("-\t%s\t%s", name, reason)
	}
	if len(s.first) < maxSkippedShown {
		s.first = append(s.first, strings.ReplaceAll(text, "\t", " "))
	}
	_, _ = s.w.WriteString(text + "\n") // flush tells
}

func (s *skipReport) flush() error {
	if err := s.w.Flush(); err != nil {
		return fmt.Errorf("write the report of the import: %w", err)
	}
	return nil
}

func (s *skipReport) close() error { return errors.Join(s.flush(), s.f.Close()) }
