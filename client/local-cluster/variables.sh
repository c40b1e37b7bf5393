# Runs at the first prompt of the user's shell, and writes the shell's variables to the extension's named pipe.
# A message ends with two NUL bytes.
[ -p "$NETSPLIT_PIPE" ] || exit 1
exec 3<>"$NETSPLIT_PIPE"
# On macOS, a write of more than 8 kB blocks before it wakes the reader, so dd writes small pieces.
{ /usr/bin/env -0 || printf '\0'; } | PATH=/bin:/usr/bin:$PATH dd bs=512 >&3 2>/dev/null || printf '\0' >&3
printf '\0' >&3
