#!/usr/bin/env bash
# Sets the step output `path` to a Node.js that can build Netsplit, and downloads one if the runner has none.
# It does not use actions/setup-node, which would change the PATH of the workflow's later steps.
set -euo pipefail

bootstrap="$GITHUB_ACTION_PATH/scripts/action/bootstrap.mjs"
downloaded="$RUNNER_TEMP/netsplit-node"
release="${NODEJS_ORG_MIRROR:-https://nodejs.org/dist}/latest-v26.x"

fail() {
  echo "::error title=netsplit::$1"
  exit 2
}

cannot_download() {
  fail "Node.js 26 could not be downloaded: $1. Install it before this action, such as with actions/setup-node."
}

case "$(uname -s)" in
  Linux) system=linux sha256=(sha256sum) ;;
  Darwin) system=darwin sha256=(shasum -a 256) ;;
  *) fail "The action needs Linux or macOS. Use \`runs-on: ubuntu-latest\`." ;;
esac

for node in node "$RUNNER_TOOL_CACHE"/node/*/*/bin/node "$downloaded"/*/bin/node; do
  if "$node" "$bootstrap" node >/dev/null 2>&1; then exit 0; fi
done

platform="$system-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')"
mkdir -p "$downloaded"
cd "$downloaded"
curl -fsSL --retry 3 -o SHASUMS256.txt "$release/SHASUMS256.txt" || cannot_download "curl did not get the list of archives"
entry=$(grep -Ex "[0-9a-f]{64}  node-v[0-9.]+-$platform\.tar\.gz" SHASUMS256.txt) || cannot_download "there is no archive for $platform"
archive="${entry##* }"
curl -fsSL --retry 3 -o "$archive" "$release/$archive" || cannot_download "curl did not get $archive"
[ "$("${sha256[@]}" "$archive")" = "$entry" ] || cannot_download "$archive does not match its checksum"
tar -xzf "$archive"
rm "$archive"
"$downloaded/${archive%.tar.gz}/bin/node" "$bootstrap" node || cannot_download "$archive does not run on this system"
