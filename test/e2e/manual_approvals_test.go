package e2e

import (
	"strings"
	"testing"
)

// twoPeople gives alice and carol every role and switches on every approval rule. From then on,
// carol approves whatever waits, and alice repeats the commands that tell her to.
const twoPeople = `
cadastre ca operator carol --dir ca --out carol
for name in alice carol; do cadastre person set $name --role keeper --role policy --role support --role finance; done
cat > rules.toml <<'END'
` + everyApprovalRule + `END
cadastre approval rules -f rules.toml

cadastre() {
  # start_node notes the id of this process.
  if [ "$1" = server ] && [ $BASHPID != $$ ]; then exec cadastre "$@"; fi
  if [ "$*" = 'ca operator alice --dir ca --out alice' ]; then command cadastre ca operator carol --dir ca --out carol; fi
  local round status said number
  for round in 1 2 3 4 5; do
    status=0
    { said=$(command cadastre "$@" 2>&1 >&3) || status=$?; } 3>&1
    [ -z "$said" ] || echo "$said" >&2
    number=$(sed -n 's/.*cadastre approval approve \([0-9][0-9]*\).*/\1/p' <<< "$said" | tail -1)
    if [ $status != 3 ] || [ -z "$number" ]; then return $status; fi
    CADASTRE_CA=carol/ca.crt CADASTRE_CERT=carol/carol.crt CADASTRE_KEY=carol/carol.key command cadastre approval approve $number || return
    echo "carol approved: $1 $2"
    case "$1 $2" in 'node rebuild' | 'ca rotate') ;; *) return 0 ;; esac
  done
  echo "no end of approvals for: $*" >&2
  return 1
}
`

// keyProcedures are those that the manual shows with key tags of its own, and so does not run.
const keyProcedures = `
cadastre key ds-seen example $(cadastre key ds example | awk 'NR == 1 { print $5 }')
tags() { cadastre key list example --json | sed -n 's/.*"tag": \([0-9]*\).*/\1/p' | sort; }
tags > tags.before
cadastre key generate example
cadastre key retire example $(tags | comm -13 tags.before -)
cadastre key roll example
`

// TestStoryOperationsWithTwoPeople runs the operators' pages a second time, with roles and every
// approval rule.
func TestStoryOperationsWithTwoPeople(t *testing.T) {
	t.Parallel()
	printed := runManual(t, manualRun{group: "operators", skipOutput: true, before: map[string]string{
		pageOf("operators", "nodes"): twoPeople, pageOf("operators", "dns"): keyProcedures,
	}})
	for _, command := range []string{
		"cluster demote", "cluster promote", "cluster remove", "operator revoke", "ca rotate", "gossip rotate", "tld set",
		"key ds-seen", "key generate", "key retire", "key roll",
	} {
		if !strings.Contains(printed, "carol approved: "+command) {
			t.Errorf("%s did not wait for the second person", command)
		}
	}
}
