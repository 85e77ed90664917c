#!/bin/sh
# Runs etcd's own tests with `quorate etcd` in etcd's place: run.sh SOURCE common|e2e [PATTERN], with
# the source of etcd 3.7 and a pattern of Go's for the names of tests. Needs Go and npm install; for
# e2e also unshare and ip. AS_ETCD=1: etcd itself is tested, to see what passes on this machine.
set -eu
case ${2:-} in
common | e2e) ;;
*) echo "usage: $0 SOURCE common|e2e [PATTERN]" >&2 && exit 2 ;;
esac
source=$(cd "$1" && pwd)
suite=$2
pattern=${3:-.}
root=$(cd "$(dirname "$0")/../.." && pwd)
bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT

# Tests hold the version that a member says to that of their own source.
version=$(sed -n "s/.* ETCD_VERSION = '\(.*\)'/\1/p" "$root/src/version.ts")
versioned="-ldflags=-X go.etcd.io/etcd/api/v3/version.Version=$version"
(cd "$source/etcdctl" && go build "$versioned" -o "$bin/etcdctl" .)
(cd "$source/etcdutl" && go build "$versioned" -o "$bin/etcdutl" .)
(cd "$source/server" && go build "$versioned" -o "$bin/real" .)

if [ -n "${AS_ETCD:-}" ]; then mv "$bin/real" "$bin/etcd"; else
  (cd "$root" && npm run --silent build -w @quorate/cli)
  # A copy, lest another build take it away meanwhile.
  cp -r "$root/packages/cli/dist/dev" "$bin/dev"
  ln -s "$root/node_modules" "$bin/node_modules"
  # The gateway and the proxy are etcd's own, in front of our members.
  cat > "$bin/etcd" <<END
#!/bin/sh
case \${1:-} in gateway | grpc-proxy) exec "$bin/real" "\$@" ;; esac
exec "$root/node_modules/node/bin/node" "$bin/dev/etcd.js" "\$@"
END
  chmod +x "$bin/etcd"
fi

cd "$source/tests/$suite"
if [ "$suite" = common ]; then
  # TestAuthority waits for a line that only Go logs, and may then panic and end all the others.
  go test "$versioned" -tags e2e -v -count 1 -timeout 2h -run "$pattern" -skip '^TestAuthority$' . \
    -args -bin-dir "$bin"
  exit
fi

# Some tests wait without end for a line of etcd's log, some panic, and those leave members on ports
# and in directories that the next one needs. So each has a network, processes and a place of its own.
go test "$versioned" -c -o "$bin/e2e" .
mkdir "$bin/tests"
ln -s "$source/tests/fixtures" "$bin/tests"
ln -s "$source/etcd.conf.yml.sample" "$bin"
failed=0
for name in $("$bin/e2e" -test.list "$pattern"); do
  mkdir "$bin/tests/e2e" "$bin/tmp"
  (cd "$bin/tests/e2e" && TMPDIR=$bin/tmp unshare -rnpf --kill-child --mount-proc sh -c \
    'ip link set lo up && "$@"' - "$bin/e2e" -test.v -test.timeout 2m -test.run "^$name\$" -bin-dir "$bin") 2>&1 |
    tee "$bin/said"
  # Not by the exit code: run alone, a test that passes may be blamed for its goroutines, with etcd too.
  grep -aqE "^--- (PASS|SKIP): $name " "$bin/said" || { failed=1 && echo "FAILED $name"; }
  rm -rf "$bin/tests/e2e" "$bin/tmp"
done
exit $failed
