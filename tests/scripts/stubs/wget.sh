# Prints the file that is named like the URL. Without such a file the connection is refused.
echo "${LIMIT:-no limit:} wget $*" >>"$STAGE/log"
# Waits until the placeholder has logged its arguments. Otherwise the script might kill it before.
i=0
while [ -n "${PLACEHOLDER:-}" ] && [ ! -e "$STAGE/placeholder.args" ] && [ "$i" -lt 6000 ]; do
  busybox usleep 5000
  i=$((i + 1))
done
answer=$STAGE/answers/${4#http://}
[ ! -e "$answer.uptime" ] || busybox cp "$answer.uptime" "$STAGE/uptime" # the request takes until then
if [ "$1 $2" != '-q -O' ] || [ ! -s "$answer" ]; then
  echo "wget: can't connect to remote host: Connection refused" >&2
  exit 1
fi
[ "$3" = - ] || exec >"$3"
exec busybox cat "$answer"
