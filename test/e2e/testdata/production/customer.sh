# A customer applies on the site, follows the link in her mail and pays. She gets the name and an invoice.
set -x
site=https://my.registry.test
post() { curl -sS --fail-with-body -b cookies -c cookies "$site$1" "${@:2}"; }
mails() { python3 -c 'import glob, json
for m in (json.load(open(path)) for path in sorted(glob.glob("relay/*.json"))):
    if m["To"] == ["anna@mail.test"]: print(m["Body"], *m["Attachments"])'; }
post '/apply?name=devries.example' | grep -c 'placeholder="&#43;31"'
post /apply -d name=devries.example -d years=1 -d kind=person -d person=Anna+de+Vries -d street=Kade+3 -d postal_code=6811+AB \
	-d city=Arnhem -d country=NL -d voice=%2B31+26+7654321 -d email=anna@mail.test > applied
until link=$(mails | grep -o "$site/[^ ]*code=[^ ]*"); do sleep 0.2; done
link=${link#"$site"}
post "${link%%\?*}" -d "${link#*\?}" > request
sed 's/<[^>]*>//g' request | grep -c NL91ABNA0417164300
reference=$(cadastre billing requests | grep devries.example | grep -ow 'RF[0-9]\+')
cadastre billing pay "$reference" --amount 24.20
until curl -sf https://rdap.registry.test/domain/devries.example > /dev/null; do sleep 0.2; done
until mails | grep 'INV-.*\.pdf'; do sleep 0.2; done
