package fsm_test

func trademarkAttempts() []attempt {
	return []attempt{
		{"tmch_authority", "the cluster", rightOperator, `{"certificate": "AQID"}`},
		{"tmch_load", "a list", rightOperator, `{"list": "dnl", "step": "BEGIN", "created_at_ms": 1000}`},
		{"lordn_step", "a lease of nobody", rightSystem, `{"tld": "example", "kind": "claims", "step": "OPEN"}`},
		{"lordn_decide", "no rejected line", rightOperator, `{"tld": "example"}`},
	}
}
