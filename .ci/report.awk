# Reads what `go test -v` prints of many packages. Of one that passes it shows the result and why tests were skipped, of one
# that fails all but the tests that passed. It ends with the last lines of each failed test, since a log is read from its end.
BEGIN { lastLines = 12 }

function forget() { skipped = test = ""; count = 0; split("", passed) }

function showHeld(    i) {
  for (i = 1; i <= count; i++)
    if (!(owner[i] in passed)) print held[i]
}

# summarise adds the last lines of a test and of its subtests that did not pass.
function summarise(name,    i, found, text) {
  for (i = count; i >= 1 && found < lastLines; i--)
    if ((owner[i] == name || index(owner[i], name "/") == 1) && !(owner[i] in passed)) { text = held[i] "\n" text; found++ }
  summary = summary text
}

/^=== (RUN|CONT|NAME)/ { test = $3; next }
/^=== PAUSE/ { next }
/^[ \t]*--- (PASS|SKIP)/ { passed[$3]; test = ""; next }
/^(ok  |\?   )\t/ { printf "%s", skipped; print; fflush(); forget(); next }
/^FAIL\t/ {
  showHeld(); print; fflush()
  for (n = 1; n <= count; n++)
    if (held[n] ~ /^--- FAIL/) { split(held[n], word, " "); summarise(word[3]); names = names held[n] "\n" }
  names = names $0 "\n"
  forget(); next
}
/^[ \t]*--- FAIL/ { test = "" }
{ held[++count] = $0; owner[count] = test }
/SKIPPED: / { skipped = skipped $0 "\n" }
END { showHeld(); if (names != "") printf "\nThe last lines of the tests that failed:\n%s%s", summary, names }
