"""Exercises a cluster through python-etcd3 and prints the results.

The output omits values that the server chooses, such as IDs, so that it can be compared between
servers. Run by programs.ts as: python main.py URL
"""

import io
import sys
import threading
from urllib.parse import urlparse

import etcd3

url = urlparse(sys.argv[1])
client = etcd3.client(host=url.hostname, port=url.port, timeout=20)


def print_error(call):
    try:
        print("no error", call())
    except Exception as error:
        print(type(error).__name__, error)


def keys():
    for i in range(10):
        client.put(f"k{i}", str(i))
    print(client.get("k3")[0], client.get("none")[0])
    print([value for value, _ in client.get_prefix("k", sort_order="descend")])
    print([pair.key for _, pair in client.get_range("k2", "k5", keys_only=True)])
    print(client.put_if_not_exists("k1", "x"), client.replace("k1", "1", "one"), client.get("k1")[0])
    print(client.delete("k1"), client.delete("k1"), client.delete_prefix("k").deleted)
    print_error(lambda: client.put("", "x"))


def transactions():
    for _ in range(2):
        print(
            client.transaction(
                compare=[client.transactions.version("once") == 0],
                success=[client.transactions.put("once", "x")],
                failure=[client.transactions.get("once")],
            )[0]
        )


def watches():
    received, done = [], threading.Event()

    def on_response(response):
        for event in response.events:
            received.append((type(event).__name__, event.key, event.value))
            if isinstance(event, etcd3.events.DeleteEvent):
                done.set()

    watch = client.add_watch_prefix_callback("w/", on_response)
    for key in ("w/a", "w/b"):
        client.put(key, "1")
    client.delete("w/a")
    print(done.wait(10), received)
    client.cancel_watch(watch)
    client.compact(10)
    print_error(lambda: client.compact(10))


def leases():
    lease = client.lease(60)
    client.put("leased", "x", lease=lease)
    print(lease.refresh()[0].TTL, lease.granted_ttl, lease.keys)
    lease.revoke()
    print(client.get("leased")[0])


def locks():
    # No contention: the library's lock wait is broken with current versions of tenacity.
    for _ in range(2):
        with client.lock("door", ttl=20) as lock:
            print(lock.is_acquired())
        print(lock.is_acquired())


def maintenance():
    status = client.status()
    print(status.version, status.leader is not None, len(list(client.members)))
    print([alarm for alarm in client.list_alarms()], client.hash() != 0)
    file = io.BytesIO()
    client.snapshot(file)
    print(len(file.getvalue()) % 512)


for part in (keys, transactions, watches, leases, locks, maintenance):
    print("==", part.__name__, flush=True)
    part()
client.close()
