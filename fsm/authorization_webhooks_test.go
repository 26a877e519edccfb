package fsm_test

const webhookSalt = `"salt": "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="`

func webhookSteps() []string {
	return []string{`operator webhook_set {"name": "known", "create": true, "url": "https://hooks.example.net/", ` + webhookSalt + `}`}
}

func webhookAttempts() []attempt {
	return []attempt{
		{"webhook_set", "a new webhook", rightOperator, `{"name": "fresh", "registrar": "sponsor", "create": true, "url": "https://hooks.example.net/", ` + webhookSalt + `}`},
		{"webhook_set", "a webhook", rightOperator, `{"name": "known", "off": true}`},
		{"webhook_test", "a webhook", rightOperator, `{"name": "known"}`},
		{"webhook_remove", "a webhook", rightOperator, `{"name": "known"}`},
		{"webhook_progress", "a lease of nobody", rightSystem, `{"node": "n1", "attempt": 1}`},
		{"outbox_lease", "a job", rightSystem, `{"job": "webhooks", "node": "n1"}`},
		{"outbox_hold", "the cluster", rightOperator, `{"hold": true}`},
	}
}
