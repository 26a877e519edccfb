package api_test

import "testing"

func TestStoryStepsOfATransferHideAnotherRegistrarsObject(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	a, b := s.as("manager-a"), s.as("manager-b")
	s.run("clock advance 70d")
	for _, object := range []string{"POST /v1/domains/meadow.example", "POST /v1/contacts/holder-a"} {
		for _, step := range []string{"approve", "reject", "cancel"} {
			b.call(object+"/transfer/"+step, "").is(404, `{"epp_code": 2303}`)
		}
		request := `{"code": "` + a.call(object+"/transfer-code", "").is(200).text("code") + `"}`
		b.call(object+"/transfer", request).is(202)
		b.call(object+"/transfer/approve", "").is(404)
		b.call(object+"/transfer/cancel", "").is(200)
		b.call(object+"/transfer/cancel", "").is(409)
	}
	const meadow = "POST /v1/domains/meadow.example"
	b.call(meadow+"/transfer", `{"code": "`+a.call(meadow+"/transfer-code", "").is(200).text("code")+`"}`).is(202)
	for range 2 { // the name is another's by the second time
		a.call(meadow+"/transfer/approve", "", "Idempotency-Key", "once").is(200)
	}
}
