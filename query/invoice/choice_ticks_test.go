package invoice

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/registry/money"
)

func TestOrderOfAnotherNameIsNotTickedWhileMoneyWaits(t *testing.T) {
	c := NameChoice{Credit: money.Of(1210), Names: []DueName{
		{PaymentItem: registry.PaymentItem{Name: "waits.example"}, IsCovered: true},
		{PaymentItem: registry.PaymentItem{Name: "other.example"}, wasOrdered: true},
	}}
	if got := c.Ticked(); got != nil {
		t.Errorf("before a choice, %v are ticked", got)
	}
	c.Names[0].wasOrdered = true
	if got := fmt.Sprint(c.Ticked()); got != "[waits.example other.example]" {
		t.Errorf("after a choice of both, %s are ticked", got)
	}
}
