package console

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAnOldAnswerComesWithItsAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 300 * time.Millisecond
		var cache lastAnswer[int]
		asked := 0
		expect := func(what string, patience time.Duration, want int, wantAge time.Duration) {
			got, age, err := cache.await(t.Context(), patience, time.Minute, func() (int, error) {
				<-time.After(roundTrip)
				asked++
				return asked, nil
			})
			if got != want || age != wantAge || err != nil {
				t.Errorf("%s: answer %d of age %s, want %d of age %s: %v", what, got, age, want, wantAge, err)
			}
		}
		expect("the first page waits", slowNodeTimeout, 1, 0)
		<-time.After(10 * time.Second)
		expect("a later page does not", slowNodeTimeout, 1, 10*time.Second+slowNodeTimeout)
		<-time.After(5 * time.Second)
		expect("a refresh waits", refreshPatience, 3, 0)
		<-time.After(time.Minute)
		expect("too old an answer is not shown", slowNodeTimeout, 4, 0)
	})
}
