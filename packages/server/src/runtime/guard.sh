#!/bin/sh
# Runs workerd ("$@") and kills it when the parent process exits. The parent holds the write end of
# stdin, so EOF means that it is gone, however it died. This is a shell script rather than a Node
# script to keep it small and unlikely to fail.
#
# File descriptors:
#   0     pipe from the parent, used only to detect EOF
#   1, 2  workerd's output
#   3     control messages
#   4     the lock on the data directory
#
# workerd inherits the lock and the output. The lock is therefore held until workerd has exited too,
# and EOF on the output signals that it has.
if setpriv --pdeathsig KILL true 2>/dev/null; then
  set -- setpriv --pdeathsig KILL "$@" # the kernel kills workerd if this script is killed
fi
"$@" </dev/null &
child=$!
trap '' PIPE # if the parent is already gone, the next line must not end this script
echo "{\"event\":\"child\",\"pid\":$child}" >&3
exec >/dev/null 2>&1 3>&-
read -r _
kill -KILL "$child"
wait "$child"
