package registry

// Rule names the rule behind a refusal, so that the site can say it in a visitor's language.
type Rule struct {
	// Key is the key of the rule's text in the table [rule] of the catalogue.
	Key string
	// Values are pairs of a placeholder's name and its value. They hold no personal data.
	Values []string
}

// NewRule returns the rule with the key and the pairs.
func NewRule(key string, values ...string) *Rule { return &Rule{Key: key, Values: values} }
