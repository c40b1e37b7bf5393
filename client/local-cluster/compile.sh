# Start a Local Cluster runs this at the first prompt of the user's shell. After the shell's variables, it writes a
# second message to the pipe: the compiler's exit status.
. "${0%/*}/variables.sh"

compile() {
  cd "$NETSPLIT_PROJECT" || return 1
  command -v mix >/dev/null || return 127
  export MIX_ENV=dev
  echo '[netsplit] Compiling with MIX_ENV=dev.'
  # A project that has its packages needs no network, and keeps its mix.lock.
  if mix deps.loadpaths --no-compile </dev/null >/dev/null 2>&1; then
    mix compile
  else
    mix do deps.get + compile
  fi
}

# Erlang exits with 0 after Ctrl+C.
interrupted=
trap 'interrupted=130' INT
compile 3>&-
status=$?
printf '%s\0\0' "${interrupted:-$status}" >&3
