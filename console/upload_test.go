package console_test

import "testing"

func TestUploadsInALegacyEncoding(t *testing.T) {
	s := sample(t)
	const prices = "label;class;create;renew;restore\nlegacy;\xe8\xed\x9ee;500,00;500,00;80,00\n" // "číže" in Windows-1250
	form := s.as(t, "operator").get("/tlds/example/premium/load")
	form.submit("Show what", "file", prices).has("line 2 is not text", "choose its encoding")
	form.submit("Show what", "file", prices, "encoding", "windows-1250").has("číže", "--encoding windows-1250")
	form.submit("Show what", "file", "legacy;číže;500,00;500,00;80,00\n", "encoding", "windows-1250").has("would be garbled")
	form.submit("Show what", "file", prices, "encoding", "klingon").has("is not known")

	const names = "name;pozn\xe1mka\nlegacy.example;\xe8\n"
	order := s.as(t, "tech-a").get("/do/domain/create")
	order.submit("Show what", "file", names).has("choose its encoding")
	order.submit("Show what", "file", names, "encoding", "windows-1250").has("legacy.example").lacks("choose its encoding")
}
