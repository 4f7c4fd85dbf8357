# shellcheck shell=sh
# The file with rqlited's users. start.sh sources this file.

# users_flag FLAG: prints the flag -auth for a copy of its file. rqlited gives a user each missing field of the user before
# it. So in the copy, each user follows one without a name, without permissions, and with a password that nobody knows.
users_flag() {
  (
    umask 077
    { head -c 24 /dev/urandom | base64 && cat "${1#*=}"; } | LC_ALL=C awk '
      NR == 1 { nobody = "{\"username\":\"\",\"password\":\"" $0 "\",\"perms\":[]},"; next }
      {
        # Strings are skipped, because a password can contain braces.
        for (rest = $0; match(rest, /"([^"\\]|\\.)*"|[{}]/); rest = substr(rest, RSTART + RLENGTH)) {
          token = substr(rest, RSTART, RLENGTH)
          if (token == "}") depth--
          printf "%s%s%s", substr(rest, 1, RSTART - 1), (token == "{" && depth++ == 0 ? nobody : ""), token
        }
        print rest
      }' >/tmp/users.json
  )
  echo -auth=/tmp/users.json
}
