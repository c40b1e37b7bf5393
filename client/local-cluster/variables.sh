# Runs at the first prompt of the user's shell, and writes the shell's variables to the extension's named pipe.
# A message ends with two NUL bytes.
[ -p "$NETSPLIT_PIPE" ] || exit 1
exec 3<>"$NETSPLIT_PIPE"
/usr/bin/env -0 >&3 || printf '\0' >&3
printf '\0' >&3
