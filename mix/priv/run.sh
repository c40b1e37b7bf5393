# sh run.sh COMMAND…: runs it, sends its exit status to the VM as a packet, and discards the input that it left.
# A port that writes to a program which has exited closes without a status.
trap : INT TERM
exec 5>&2 2>/dev/null
(exec "$@" 2>&5 5>&-)
printf '\0\0\0\3%03d' "$?" >&4
exec <&3 >/dev/null 5>&-
# Node leaves the pipe non-blocking, so `cat` fails whenever it is empty. It succeeds once the VM has closed the port.
until cat; do sleep 0.05 || exit; done
