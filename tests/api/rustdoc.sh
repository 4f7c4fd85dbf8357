#!/bin/sh
# Runs rustdoc with JSON as its output, which is an unstable option.
# If Cargo got the variable, it would compile the dependencies again.
RUSTC_BOOTSTRAP=1 exec rustdoc -Zunstable-options --output-format=json "$@"
