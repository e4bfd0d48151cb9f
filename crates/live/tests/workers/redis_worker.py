"""A worker with a lock in Redis. The arguments are its mistakes and habits, as `name` or `name=value`."""

import json
import socket
import subprocess
import sys
import time
import uuid
from os import environ

habits = dict(argument.partition("=")[::2] for argument in sys.argv[1:])
host, port = environ["FENCEPOST_SERVERS"].rpartition("@")[2].split(":")
server = socket.create_connection((host, int(port))).makefile("rw", newline="")


def redis(*words):
    server.write(f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words))
    server.flush()
    answer = server.readline().strip()
    if answer.startswith("-"):
        sys.exit(answer)
    return server.readline().strip() if answer.startswith("$") and answer != "$-1" else answer


def report(event, **values):
    print(json.dumps({"event": event, **values}))


if environ["FENCEPOST_PASSWORD"]:
    redis("AUTH", environ["FENCEPOST_USER"] or "default", environ["FENCEPOST_PASSWORD"])
if "logs-its-settings" in habits:
    print(environ["FENCEPOST_SERVERS"], environ["FENCEPOST_PASSWORD"])
    print(environ["FENCEPOST_DATABASE"], file=sys.stderr)
key = habits.get("key", "%").replace("%", environ["FENCEPOST_LOCK"])
value = habits.get("value", str(uuid.uuid4()))
ttl = int(float(habits.get("ttl", environ["FENCEPOST_TTL"])) * 1000)
if "hangs" in habits:
    time.sleep(60)
while redis("SET", key, value, "NX", "PX", ttl) != "+OK":
    time.sleep(0.1)
redis("INCR", f"{key}:count")
report("acquired")
if "crashes" in habits:
    raise TypeError("a mistake")
for item in range(int(habits.get("items", 20))):
    if redis("GET", key) == value:
        redis("PEXPIRE", key, ttl)
    elif "careless" not in habits:
        report("lost")
        sys.exit("the lock is lost")
    if "token" in habits:
        write = f"SELECT write_item('{environ['FENCEPOST_STORE']}', '{environ['FENCEPOST_WORKER']}', {habits['token']}, {item}, 1)"
        subprocess.run(["psql", environ["FENCEPOST_DATABASE"], "-Atc", write], check=True)
    elif "numbers" in habits:
        report("wrote", item=item)
    elif "silent" not in habits:
        report("wrote")
    time.sleep(1)
redis("DEL", key)
report("released")
