#!/bin/sh
# Runs etcd's own tests with `quorate etcd` in place of etcd: run.sh common|e2e [PATTERN], where
# PATTERN is a Go regular expression for test names. Needs Go and npm install; e2e also needs unshare
# and ip. AS_ETCD=1 tests etcd itself, to see what can pass on this machine.
set -eu
case ${1:-} in
common | e2e) ;;
*) echo "usage: $0 common|e2e [PATTERN]" >&2 && exit 2 ;;
esac
suite=$1
pattern=${2:-.}
root=$(cd "$(dirname "$0")/../.." && pwd)
node=$root/node_modules/node/bin/node
bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT

# Prints the value of an expression over the exports of test/etcd/build.ts.
from_build() { (cd "$root" && "$node" -e "import('./test/etcd/build.ts').then((m) => console.log(m.$1))"); }
version=$(from_build VERSION)
etcd=$(from_build "etcdProgram('etcd')")
for name in etcdctl etcdutl; do
  program=$(from_build "etcdProgram('$name')")
  ln -s "$program" "$bin/$name"
done

# The tests are a dependency of a temporary module.
mkdir "$bin/module"
cd "$bin/module"
go mod init etcd-suite 2>/dev/null
go get "go.etcd.io/etcd/tests/v3@$version"
go test -mod=mod -c -tags e2e -o "$bin/suite" "go.etcd.io/etcd/tests/v3/$suite"
published=$(go list -m -f '{{.Dir}}' go.etcd.io/etcd/tests/v3)

# The tests run in their package's directory and write to it, but Go's module cache is read-only.
mkdir "$bin/tests"
ln -s "$published/fixtures" "$bin/tests"
copy_package() { cp -R "$published/$suite" "$bin/tests" && chmod -R u+w "$bin/tests/$suite"; }

if [ -n "${AS_ETCD:-}" ]; then ln -s "$etcd" "$bin/etcd"; else
  (cd "$root" && npm run --silent build -w @quorate/cli)
  # Use a copy, because a concurrent build would delete the original.
  cp -r "$root/packages/cli/dist" "$root/packages/cli/package.json" "$bin"
  ln -s "$root/node_modules" "$bin/node_modules"
  # Use etcd's own gateway and gRPC proxy in front of Quorate members.
  cat > "$bin/etcd" <<END
#!/bin/sh
case \${1:-} in gateway | grpc-proxy) exec "$etcd" "\$@" ;; esac
exec "$node" "$bin/dist/main.js" etcd "\$@"
END
  chmod +x "$bin/etcd"
fi

if [ "$suite" = common ]; then
  copy_package
  cd "$bin/tests/common"
  # TestAuthority waits for a line that only Go logs, and its panic may end the whole run.
  "$bin/suite" -test.v -test.timeout 2h -test.run "$pattern" -test.skip '^TestAuthority$' -bin-dir "$bin"
  exit
fi

# One test reads the sample configuration, which is in etcd's root module.
sample=$(go mod download -json "go.etcd.io/etcd/v3@$version" | sed -n 's/.*"Dir": "\(.*\)",/\1/p')
ln -s "$sample/etcd.conf.yml.sample" "$bin"

# Some tests wait forever for a line of etcd's log, and some panic. Both leave members running on
# ports and in directories that the next test needs, so each test gets its own namespaces.
failed=0
for name in $("$bin/suite" -test.list "$pattern"); do
  copy_package
  mkdir "$bin/tmp"
  (cd "$bin/tests/e2e" && TMPDIR=$bin/tmp unshare -rnpf --kill-child --mount-proc sh -c \
    'ip link set lo up && "$@"' - "$bin/suite" -test.v -test.timeout 2m -test.run "^$name\$" -bin-dir "$bin") 2>&1 |
    tee "$bin/output"
  # Ignore the exit code: a test that runs alone may fail the goroutine leak check, with etcd too.
  grep -aqE "^--- (PASS|SKIP): $name " "$bin/output" || { failed=1 && echo "FAILED $name"; }
  rm -rf "$bin/tests/e2e" "$bin/tmp"
done
exit $failed
