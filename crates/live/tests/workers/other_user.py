"""Connects to the worker's Redis as root and as another user, and writes into a file who got an answer."""

import os
import socket
import sys
from pathlib import Path

NOBODY = 65534

host, port = os.environ["FENCEPOST_SERVERS"].rpartition("@")[2].split(":")


def ping(user):
    os.seteuid(user)
    with socket.socket() as server:
        os.seteuid(0)
        try:
            server.connect((host, int(port)))
            server.sendall(b"PING\r\n")
            return "served" if server.recv(1) else "refused"
        except ConnectionError:
            return "refused"


Path(sys.argv[1]).write_text(f"own {ping(0)}\nother {ping(NOBODY)}\n")
