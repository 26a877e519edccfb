package zone_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"cadastre/zone"
)

func TestOutputOfDig(t *testing.T) {
	const (
		head = "\n; <<>> DiG 9.18 <<>> -k old.key @192.0.2.53 xx axfr\n;; global options: +cmd\n"
		soa  = "xx.\t\t3600\tIN\tSOA\ta.nic.xx. h.nic.xx. 7 1800 900 1209600 3600\n"
		one  = "one.xx.\t\t3600\tIN\tNS\tns.hoster.test.\n"
		two  = "TSIG.xx. 3600 IN NS ns.hoster.test.\n"
		tsig = "old-key.\t\t0\tANY\tTSIG\thmac-sha256. 1800000000 300 32 AAAA 4711 NOERROR 0 \n"
		long = "old-key.\t\t0 ANY\tTSIG hmac-sha256. 1800000000 300 32 (\n\t\t\t\tAAAA\n\t\t\t\tAAAA ) 4711 NOERROR 0 \n"
		foot = ";; XFR size: 4 records (messages 2, bytes 400)\n"
	)
	for name, tt := range map[string]struct{ text, want string }{
		"signed":       {head + soa + one + tsig + two + soa + tsig + foot, "one.xx:5 tsig.xx:7 "},
		"+multiline":   {head + soa + one + long + two + soa + long + foot, "one.xx:5 tsig.xx:9 "},
		"+onesoa":      {head + soa + one + foot, "one.xx:5 "},
		"+nostats":     {head + soa + one + soa + strings.TrimSpace(tsig), "one.xx:5 "},
		"broken off":   {head + soa + one + tsig + "; Transfer failed.\n", "line 7: the file is the output of a zone transfer that did not finish"},
		"refused":      {head + "; Transfer failed.\n", "line 4: the file is the output of a zone transfer that did not finish"},
		"kdig":         {";; AXFR for xx.\n" + soa + one, "line 3: the file is the output of a zone transfer that did not finish"},
		"open bracket": {soa + "old-key. 0 ANY TSIG (\n" + one, "line 3: the file is the output of a zone transfer that did not finish"},
	} {
		got, scanner := "", zone.NewScanner(strings.NewReader(tt.text), "")
		record, err := scanner.Next()
		for ; err == nil; record, err = scanner.Next() {
			if record.Server != "" {
				got += fmt.Sprintf("%s:%d ", record.Owner, record.Line)
			}
		}
		if !errors.Is(err, io.EOF) {
			got = err.Error()
		}
		if got, _, _ = strings.Cut(got, ": transfer the zone"); got != tt.want {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}
