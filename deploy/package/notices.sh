#!/bin/sh
# Prints the licence notices of everything that is compiled into a binary of Cadastre.
# Run it in the source tree: notices.sh BINARY. It fails for a module without a licence file.
set -eu
export LC_ALL=C
go=${GO:-go}

notice() {
	printf '\n================================================================================\n%s\n\n' "$1"
	cat "$2"
}

modules=$("$go" version -m "$1" | awk '$1 == "dep" { print $2 }')
[ -n "$modules" ] || { echo "$1 names no Go modules" >&2; exit 1; }
list=$("$go" list -m -f '{{.Path}} {{.Version}} {{.Dir}}' $modules)

echo "Cadastre contains the following third-party software and data, under the terms below."
echo "The source code of each Go module is available at the address that is its name."
notice "The Go standard library and runtime" "$("$go" env GOROOT)/LICENSE"
notice "IBM Plex fonts" internal/webstyle/OFL.txt
notice "Data about countries and months from the Unicode CLDR" cmd/cadastre/registryfile/LICENSE-CLDR.txt
echo "$list" | while read -r path version dir; do
	files=$(cd "$dir" && find . -type f ! -name '*.go' ! -path '*/testdata/*' \
		\( -iname 'LICEN[CS]E*' -o -iname 'COPYING*' -o -iname 'NOTICE*' -o -name PATENTS \) | sort)
	[ -n "$files" ] || { echo "the module $path has no licence file" >&2; exit 1; }
	echo "$files" | while read -r file; do
		notice "$path $version: ${file#./}" "$dir/$file"
	done
done
