package core

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// The Trademark Clearinghouse is told of each sunrise and claims registration (RFC 9361, LORDN).
// Each registration is a line, which waits until a command in the Raft log puts it into a file. The
// file's content is then fixed, so every attempt by any node sends the same bytes. The lines are
// removed when the clearinghouse's LORDN log, its answer to the file, accepts them.

const (
	// MaxLordnLines bounds a file, and with it the rows that one command moves. A full file is
	// followed by the next as soon as its log has come.
	MaxLordnLines = 4000
	// maxWarnedLines is how many lines with warnings are kept for operators to look at.
	maxWarnedLines = 20
	// MaxLogPathBytes limits the path of a LORDN log. Real paths are far shorter.
	MaxLogPathBytes = 1024
	// A result code from FirstLordnWarning on is a warning about a line. A code from firstRejection
	// on rejects the line's file.
	FirstLordnWarning, firstRejection = 3000, 4000
)

// queueLordn queues a line for a name that is being registered, if it was granted with a mark or a
// claims notice. appliedAt is zero unless the name has waited for staff.
func (r *Context) queueLordn(d *registry.Domain, appliedAt time.Time) {
	if d.Trademark == nil {
		return
	}
	s := r.tx.LordnSeries(d.TLD, d.Trademark.Kind)
	r.tx.AddLordnLine(s, registry.LordnWaiting, &registry.LordnLine{
		ROID: d.ROID, Name: d.Name, Registrar: d.Sponsor, Proof: *d.Trademark, RegisteredAt: r.now, AppliedAt: appliedAt,
	})
	r.tx.PutLordnSeries(s)
}

func (k *Checker) lordnStep(c *fsmpb.LordnStep) {
	k.Name("tld", c.GetTld())
	k.Text("kind", c.GetKind())
	path := c.GetLogPath()
	k.Require(c.GetStep() != fsmpb.LordnStep_SENT || (strings.HasPrefix(path, "/") && len(path) <= MaxLogPathBytes),
		"log", "", "the path of a log begins with a slash and has at most %d bytes", MaxLogPathBytes)
	k.Count("results", len(c.GetResults()), MaxLordnLines)
	k.clearinghouseProblem(c.GetStep() == fsmpb.LordnStep_FAILED, c.GetProblem())
}

// lordnStep records the progress that the node with the lease has made with a series of reports.
func (r *Context) lordnStep(c *fsmpb.LordnStep) (*fsmpb.Result, error) {
	if err := r.RequireLease(c.GetLease()); err != nil {
		return nil, err
	}
	s := r.tx.LordnSeries(registry.DomainName(c.GetTld()), registry.LordnKind(c.GetKind()))
	isOpenFile := s.InFile > 0 && s.FileAt.UnixMilli() == c.GetFileAtMs()
	askedForLog := s.LogPath != ""
	switch step := c.GetStep(); {
	case step == fsmpb.LordnStep_OPEN && s.InFile == 0 && s.IsDue(r.now):
		r.openLordnFile(s)
	case step == fsmpb.LordnStep_SENT && isOpenFile && s.LogPath == "":
		s.LogPath, s.NextAt, s.DeliveryFailures = c.GetLogPath(), r.now.Add(policy.LordnPollInterval), registry.DeliveryFailures{}
	case step == fsmpb.LordnStep_NO_LOG && isOpenFile && s.LogPath != "":
		s.NextAt = r.now.Add(policy.LordnPollInterval)
		s.DeliveryFailures = registry.DeliveryFailures{}
	case (step == fsmpb.LordnStep_ACCEPTED || step == fsmpb.LordnStep_REJECTED) && isOpenFile && s.LogPath != "":
		r.closeLordnFile(s, c)
	case step == fsmpb.LordnStep_FAILED && isOpenFile:
		r.failDelivery(&s.DeliveryFailures, c.GetProblem())
		s.NextAt = r.now.Add(policy.LordnPollInterval)
		if s.Problem == registry.ClearinghouseLostFile {
			s.LogPath = ""
		}
	default:
		return nil, Refuse(registry.CodeConflict, "tld", c.GetTld(), "this is not the next step of these reports")
	}
	if askedForLog && r.Has(registry.LevelLogsInTurn) {
		r.passTurnForLog(s)
	}
	r.tx.PutLordnSeries(s)
	return OK(), nil
}

// passTurnForLog is called after a node has asked for the LORDN log of the series asked. The
// clearinghouse allows a TLD one such request a minute. The TLD's other series that await a log
// therefore wait for that minute, and then have their turns before this series asks again.
func (r *Context) passTurnForLog(asked *registry.LordnSeries) {
	for _, other := range r.tx.AllLordnSeries() {
		if other.TLD != asked.TLD || other.Kind == asked.Kind || other.LogPath == "" {
			continue
		}
		other.NextAt = Later(other.NextAt, r.now.Add(policy.LordnPollInterval))
		r.tx.PutLordnSeries(other)
		if asked.LogPath != "" {
			asked.NextAt = asked.NextAt.Add(policy.LordnPollInterval)
		}
	}
}

// openLordnFile fixes the lines of the next file. A line whose registrar has no IANA ID would get
// the whole file rejected, so it is set aside as rejected at once.
func (r *Context) openLordnFile(s *registry.LordnSeries) {
	for _, line := range r.tx.LordnLines(s, registry.LordnWaiting, MaxLordnLines) {
		r.tx.RemoveLordnLine(s, registry.LordnWaiting, line)
		stage := registry.LordnInFile
		if registrar, found := r.tx.Registrar(line.Registrar); found && registrar.IANAID != 0 {
			line.IANAID = registrar.IANAID
			line.Code = 0
		} else {
			stage = registry.LordnRejected
			line.Code = registry.LordnBadRegistrar
		}
		r.tx.AddLordnLine(s, stage, line)
	}
	if s.InFile > 0 {
		s.FileAt = r.now
	}
}

// closeLordnFile processes the clearinghouse's log for the open file. If the file was rejected, the
// lines at fault wait for an operator, and the other lines go into the next file, so that they
// still meet their deadline.
func (r *Context) closeLordnFile(s *registry.LordnSeries, c *fsmpb.LordnStep) {
	codes := map[registry.ROID]uint32{}
	for _, result := range c.GetResults() {
		codes[registry.ROID(result.GetRoid())] = result.GetCode()
	}
	lines := r.tx.LordnLines(s, registry.LordnInFile, MaxLordnLines)
	isRejected := c.GetStep() == fsmpb.LordnStep_REJECTED
	namesFaults := slices.ContainsFunc(lines, func(line *registry.LordnLine) bool { return codes[line.ROID] >= firstRejection })
	for _, line := range lines {
		r.tx.RemoveLordnLine(s, registry.LordnInFile, line)
		switch code := codes[line.ROID]; {
		case code >= firstRejection:
			line.Code = code
			r.tx.AddLordnLine(s, registry.LordnRejected, line)
		case isRejected && namesFaults:
			r.tx.AddLordnLine(s, registry.LordnWaiting, line)
		case isRejected:
			r.tx.AddLordnLine(s, registry.LordnRejected, line)
		default:
			s.Accepted++
			if code >= FirstLordnWarning {
				line.Code = code
				s.Warned = append(s.Warned[max(0, len(s.Warned)-maxWarnedLines+1):], *line)
			}
		}
	}
	s.LogPath, s.NextAt, s.DeliveryFailures = "", s.FileAt.Add(policy.LordnInterval), registry.DeliveryFailures{}
	if isRejected || len(lines) == MaxLordnLines || s.Waiting >= MaxLordnLines {
		s.NextAt = r.now.Add(policy.LordnPollInterval)
	}
}

func (k *Checker) lordnDecide(c *fsmpb.LordnDecide) {
	k.Name("tld", c.GetTld())
	k.Count("name", len(c.GetNames()), MaxLordnLines)
	for _, name := range c.GetNames() {
		k.Name("name", name)
	}
	k.OptionalLine("file", c.GetFile())
	k.Require(c.GetFile() == "" || c.GetDismiss() || len(c.GetNames()) == 0, "name", "", "a file is sent again as a whole, so give no names")
}

// lordnDecide queues rejected lines to be sent again, or dismisses them.
func (r *Context) lordnDecide(c *fsmpb.LordnDecide) (*fsmpb.Result, error) {
	if c.GetFile() != "" {
		return r.withdrawLordnFile(c)
	}
	isFound := map[string]bool{}
	left := MaxLordnLines
	result := OK()
	for _, name := range c.GetNames() {
		isFound[name] = false
	}
	for _, s := range r.tx.AllLordnSeries() {
		if string(s.TLD) != c.GetTld() || s.Rejected == 0 {
			continue
		}
		var lines []*registry.LordnLine
		r.tx.EachLordnLine(s, registry.LordnRejected, func(line *registry.LordnLine) bool {
			if _, isNamed := isFound[string(line.Name)]; isNamed || len(c.GetNames()) == 0 {
				result.MoreDue = left == 0
				if !result.GetMoreDue() {
					lines = append(lines, line)
					left = left - 1
					isFound[string(line.Name)] = true
				}
			}
			return !result.GetMoreDue()
		})
		r.decideLordnLines(s, lines, c.GetDismiss())
	}
	if at := slices.IndexFunc(c.GetNames(), func(name string) bool { return !isFound[name] }); at >= 0 {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetNames()[at], "no report of this name is rejected; see: cadastre tmch status")
	}
	if left == MaxLordnLines {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "tld", c.GetTld(), "no report of this TLD is rejected; see: cadastre tmch status")
	}
	return result, nil
}

// withdrawLordnFile closes an open file without waiting for its log. The lines that are not
// dismissed go into a new file.
func (r *Context) withdrawLordnFile(c *fsmpb.LordnDecide) (*fsmpb.Result, error) {
	s := r.tx.LordnSeries(registry.DomainName(c.GetTld()), registry.LordnKind(c.GetFile()))
	if s.InFile == 0 {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "file", c.GetFile(), "no file of these reports is open; see: cadastre tmch status")
	}
	isFound := map[string]bool{}
	for _, name := range c.GetNames() {
		isFound[name] = false
	}
	for _, line := range r.tx.LordnLines(s, registry.LordnInFile, MaxLordnLines) {
		r.tx.RemoveLordnLine(s, registry.LordnInFile, line)
		if _, isNamed := isFound[string(line.Name)]; c.GetDismiss() && (isNamed || len(c.GetNames()) == 0) {
			s.Dismissed = s.Dismissed + 1
			isFound[string(line.Name)] = true
		} else {
			r.tx.AddLordnLine(s, registry.LordnWaiting, line)
		}
	}
	if at := slices.IndexFunc(c.GetNames(), func(name string) bool { return !isFound[name] }); at >= 0 {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetNames()[at], "the open file has no line of this name")
	}
	// The next file needs another creation time, so that no report about this file is taken to be
	// about the next.
	s.LogPath, s.NextAt, s.DeliveryFailures = "", s.FileAt.Add(policy.LordnPollInterval), registry.DeliveryFailures{}
	r.tx.PutLordnSeries(s)
	return OK(), nil
}

func (r *Context) decideLordnLines(s *registry.LordnSeries, lines []*registry.LordnLine, dismisses bool) {
	for _, line := range lines {
		r.tx.RemoveLordnLine(s, registry.LordnRejected, line)
		if dismisses {
			s.Dismissed++
			continue
		}
		r.tx.AddLordnLine(s, registry.LordnWaiting, line)
		if s.InFile == 0 { // the next file needs another creation time than the last
			s.NextAt = s.FileAt.Add(policy.LordnPollInterval)
		}
	}
	r.tx.PutLordnSeries(s)
}
