// Package filled fills all fields of a struct, for tests which check that no field is lost when the
// struct is stored or converted.
package filled

import (
	"fmt"
	"net/netip"
	"reflect"
	"time"

	"cadastre/registry/money"
)

// Fill sets the value that the pointer leads to, and everything exported within it, to non-zero
// values. Each part gets a value of its own.
func Fill(pointer any) {
	n := 0
	fill(reflect.ValueOf(pointer).Elem(), &n)
}

func fill(v reflect.Value, n *int) {
	*n++
	switch known := v.Addr().Interface().(type) {
	case *time.Time:
		*known = time.UnixMilli(1_000_000_000 + int64(*n)).UTC()
		return
	case *money.Amount:
		*known = money.Of(int64(*n))
		return
	case *netip.Addr:
		*known = netip.AddrFrom4([4]byte{192, 0, 2, byte(*n)})
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), n)
	case reflect.Map:
		key := reflect.New(v.Type().Key()).Elem()
		value := reflect.New(v.Type().Elem()).Elem()
		fill(key, n)
		fill(value, n)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				fill(v.Field(i), n)
			}
		}
	case reflect.String:
		v.SetString(fmt.Sprint("x", *n))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Float64:
		v.SetFloat(float64(*n))
	default:
		if v.CanUint() {
			v.SetUint(uint64(*n%255) + 1) // fits a byte
		} else {
			v.SetInt(int64(*n))
		}
	}
}
