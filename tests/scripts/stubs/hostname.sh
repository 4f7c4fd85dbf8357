# Prints the pod's name for `hostname -s`. `hostname -f` fails as with an IPv6 address, unless the test has set its answer.
case $* in
-s) cat "$STAGE/hostname" ;;
-f) cat "$STAGE/fqdn" ;;
*) exit 1 ;;
esac
