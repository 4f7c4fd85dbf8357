#!/bin/sh
# Replaces the C compiler and the archiver in `cargo check` for another system. It compiles nothing, so it needs no SDK.
# For Windows, build scripts copy the archive afterwards, so it must exist.
for argument; do
  case $argument in -out:*) : >"${argument#-out:}" ;; esac
done
