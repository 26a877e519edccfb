package tmch

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// timePrecision is the precision of the times in a LORDN file, as in the examples of RFC 9361.
const timePrecision = 100 * time.Millisecond

func formatTime(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.0Z") }

// lordnFile returns the open file of a series. It depends on nothing but its arguments.
func lordnFile(s *registry.LordnSeries, lines []*registry.LordnLine) []byte {
	header := "roid,domain-name,SMD-id,registrar-id,registration-datetime,application-datetime"
	if s.Kind.IsClaims() {
		header = "roid,domain-name,notice-id,registrar-id,registration-datetime,ack-datetime,application-datetime"
	}
	file := fmt.Appendf(nil, "1,%s,%d\r\n%s\r\n", formatTime(s.FileAt), len(lines), header)
	for _, l := range lines {
		file = fmt.Appendf(file, "%s,%s,%s,%d,%s", l.ROID, l.Name, l.Proof.ID, l.IANAID, formatTime(l.RegisteredAt))
		if l.Proof.ID == registry.RecentlyListed {
			file = append(file, ","+registry.RecentlyListed...)
		} else if s.Kind.IsClaims() {
			file = append(file, ","+formatTime(l.Proof.AcceptedAt)...)
		}
		if !l.AppliedAt.IsZero() {
			file = append(file, ","+formatTime(l.AppliedAt)...)
		}
		file = append(file, "\r\n"...)
	}
	return file
}

// parseLog parses the clearinghouse's log for the file that was made at fileAt, and returns the
// step that records the result.
func parseLog(log []byte, fileAt time.Time) (*fsmpb.LordnStep, error) {
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(string(log), "\r\n", "\n")), "\n")
	head := strings.Split(lines[0], ",")
	if len(lines) < 2 || len(head) != 7 || head[0] != "1" || lines[1] != "roid,result-code" {
		return nil, errors.New("it does not begin as a LORDN log does")
	}
	if of, err := parseTime(head[2]); err != nil || !of.Equal(fileAt.Truncate(timePrecision)) {
		return nil, fmt.Errorf("it is about the file of %.40q, not about that of %s", head[2], formatTime(fileAt))
	}
	if lines = lines[2:]; head[6] != strconv.Itoa(len(lines)) || len(lines) > core.MaxLordnLines {
		return nil, fmt.Errorf("it announces %.20q lines and has %d", head[6], len(lines))
	}
	step := &fsmpb.LordnStep{Step: fsmpb.LordnStep_ACCEPTED}
	if head[4] == "rejected" {
		step.Step = fsmpb.LordnStep_REJECTED
	} else if head[4] != "accepted" {
		return nil, fmt.Errorf("its status is %.20q", head[4])
	}
	for i, line := range lines {
		roid, text, _ := strings.Cut(line, ",")
		code, err := strconv.ParseUint(text, 10, 16)
		if err != nil || code < 2000 {
			return nil, fmt.Errorf("line %d has no result code", i+3)
		}
		if code >= core.FirstLordnWarning {
			step.Results = append(step.Results, &fsmpb.LordnStep_Result{Roid: roid, Code: uint32(code)})
		}
	}
	return step, nil
}
