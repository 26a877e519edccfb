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
	"cadastre/test/released"
)

// TestReleasedMetrics: every metric of a release is there with its labels, also those that a node
// has only in some condition. TestStoryReleasedOutput looks at those that a running node exports.
func TestReleasedMetrics(t *testing.T) {
	lines := describedMetrics(reflect.ValueOf(newNodeCollector(&node{})))
	histograms := append(raftnode.NewHistograms().All(), epp.NewCommandSeconds("check"), cluster.NewCallSeconds("Admin", "Status"))
	for _, h := range histograms {
		lines = append(lines, describedMetrics(reflect.ValueOf(h.Desc()))...)
	}
	released.Require(t, "../testdata/released/metrics.txt", lines)
}

// describedMetrics finds the descriptions of metrics in a collector and the parts that it is made
// of.
func describedMetrics(value reflect.Value) (lines []string) {
	if value.Kind() != reflect.Pointer || value.IsNil() || value.Elem().Kind() != reflect.Struct || value.Type() == reflect.TypeFor[*node]() {
		return nil
	}
	value = value.Elem()
	if value.Type() != reflect.TypeFor[prometheus.Desc]() {
		for i := range value.NumField() {
			lines = append(lines, describedMetrics(value.Field(i))...)
		}
		return lines
	}
	names := value.FieldByName("variableLabels").Elem().FieldByName("names")
	labels := make([]string, names.Len())
	for i := range labels {
		labels[i] = names.Index(i).String()
	}
	for pairs, i := value.FieldByName("constLabelPairs"), 0; i < pairs.Len(); i++ {
		labels = append(labels, pairs.Index(i).Elem().FieldByName("Name").Elem().String())
	}
	slices.Sort(labels)
	return []string{fmt.Sprintf("%s{%s}", value.FieldByName("fqName"), strings.Join(labels, ","))}
}
