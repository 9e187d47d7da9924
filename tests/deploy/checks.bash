# Assertions for the tests in this directory. The working directory is the top of the source tree, or a copy of it.
set -eEuo pipefail
trap 'echo "FAILED: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND" >&2' ERR

fail() { echo "FAILED: $*" >&2; exit 1; }
passed() { echo "ok: $*"; }

prints() { # TEXT COMMAND...
  local output
  output=$("${@:2}") && [ "$output" = "$1" ] || { echo "'${*:2}' printed '$output', expected '$1'" >&2; return 1; }
}

fails_with() { # PATTERN COMMAND...
  local output
  ! output=$("${@:2}" 2>&1) && [[ $output =~ $1 ]] || fail "'${*:2}' did not fail with '$1': $output"
}

eventually() { # COMMAND...
  local deadline=$((SECONDS + 120)) output
  until output=$("$@" 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "'$*' did not succeed within two minutes: $output"
    sleep 0.5
  done
}

# Prints the code block of the installation guide that contains TEXT.
from_manual() { # TEXT
  awk -v text="$1" '
    /^```/ { if (inside && index(block, text)) { printf "%s", block; found++ } inside = !inside; block = ""; next }
    { block = block $0 "\n" }
    END { exit found != 1 }' docs/operate/install.md || { echo "expected one code block with '$1'" >&2; echo false; return 1; }
}
