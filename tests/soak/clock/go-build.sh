#!/bin/sh
# Runs `go build` with offset.go, so that the soak can set the clock of one pod. Go itself isn't changed.
#
# Linux has one wall clock for all namespaces, and Go reads it without the C library, so libfaketime has no effect.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
package=$(go env GOROOT)/src/time
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

sed 's/sec, nsec, mono := runtimeNow()$/&; sec += offsetSeconds.Load()/' "$package/time.go" >"$work/time.go"
grep -q offsetSeconds "$work/time.go" || { echo "cannot change time.Now of this Go; 1.26 works" >&2 && exit 1; }
cat >"$work/overlay.json" <<END
{"Replace": {"$package/time.go": "$work/time.go", "$package/offset.go": "$here/offset.go"}}
END
go build -overlay "$work/overlay.json" "$@"
