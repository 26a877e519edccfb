package node

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster"
	"cadastre/epp"
	"cadastre/raftnode"
	"cadastre/test/reference"
)

// TestMetricsReference checks that the reference lists every metric with its labels and help.
func TestMetricsReference(t *testing.T) {
	rows := metricRows(reflect.ValueOf(newNodeCollector(&node{})))
	for _, h := range append(raftnode.NewHistograms().All(), epp.NewCommandSeconds("check"), cluster.NewCallSeconds("Admin", "Status")) {
		rows = append(rows, metricRows(reflect.ValueOf(h.Desc()))...)
	}
	slices.Sort(rows)
	text := ""
	for _, topic := range [][2]string{
		{"Raft and replication", "raft applied seed state clock feature"},
		{"Zones and DNSSEC", "zone pkcs11"},
		{"Name server", "dns"},
		{"EPP and registrars", "epp poll registrar"},
		{"WHOIS and RDAP", "whois rdap crawlers"},
		{"Disks, backups and escrow", "disk backup escrow"},
		{"Certificates, admin calls and others", ""},
	} {
		text += "\n## " + topic[0] + "\n\n| Metric and labels | Meaning |\n|---|---|\n"
		rows = slices.DeleteFunc(rows, func(row string) bool {
			fits := topic[1] == "" || slices.Contains(strings.Fields(topic[1]), strings.Split(row, "_")[1])
			if fits {
				text += row
			}
			return fits
		})
	}
	if err := reference.Section("../docs/reference/metrics.md", "metrics", text+"\n", *writeSettings); err != nil {
		t.Error(err)
	}
}

// metricRows returns a table row for each description in a collector and its parts.
func metricRows(value reflect.Value) (rows []string) {
	if value.Kind() != reflect.Pointer || value.IsNil() || value.Elem().Kind() != reflect.Struct || value.Type() == reflect.TypeFor[*node]() {
		return nil
	}
	if value = value.Elem(); value.Type() != reflect.TypeFor[prometheus.Desc]() {
		for i := range value.NumField() {
			rows = append(rows, metricRows(value.Field(i))...)
		}
		return rows
	}
	var labels []string
	for _, name := range value.FieldByName("variableLabels").Elem().FieldByName("names").Seq2() {
		labels = append(labels, name.String())
	}
	for _, pair := range value.FieldByName("constLabelPairs").Seq2() {
		labels = append(labels, pair.Elem().FieldByName("Name").Elem().String())
	}
	help := reference.Markdown(value.FieldByName("help").String())
	name := value.FieldByName("fqName").String()
	if len(labels) > 0 {
		name += "{" + strings.Join(labels, ",") + "}"
	}
	return []string{fmt.Sprintf("| `%s` | %s |\n", name, help)}
}
