package eppxml_test

import (
	"reflect"
	"testing"

	"cadastre/epp/eppxml"
)

func FuzzTypedRecords(f *testing.F) {
	f.Add("60485 5 1 2BB183AF5F22588179A53B0A 98631FAD1A292118")
	f.Add("257 3 15 AQID")
	f.Fuzz(func(t *testing.T, text string) {
		if ds, ok := eppxml.ParseDS(text); ok {
			if again, _ := eppxml.ParseDS(eppxml.FormatDS(&ds)); !reflect.DeepEqual(ds, again) {
				t.Errorf("%v became %v", ds, again)
			}
		}
		if key, ok := eppxml.ParseKey(text); ok {
			if again, _ := eppxml.ParseKey(eppxml.FormatKey(&key)); !reflect.DeepEqual(key, again) {
				t.Errorf("%v became %v", key, again)
			}
		}
	})
}
