"""On a node: adds numbers to the set $1 at localhost:6379 until /run/stop-$1 exists, and notes each acknowledged one."""
import os, socket, sys, time

name, server = sys.argv[1], None
with open(f"/var/tmp/{name}", "w", buffering=1) as acknowledged:
    for number in range(10**7):
        if os.path.exists(f"/run/stop-{name}"):
            break
        try:
            server = server or socket.create_connection(("127.0.0.1", 6379), 1)
            server.sendall(f"SADD {name} {number}\r\n".encode())
            if server.recv(200) != b":1\r\n":
                raise OSError("refused")
            print(number, time.time(), file=acknowledged)
            time.sleep(0.001)
        except OSError:
            server = None
            time.sleep(0.05)
