"""Usage: URL COUNT COMMAND… Runs the command while so many WebSockets are open, and prints how many then echo."""

import asyncio
import sys

import websockets


async def main(url, count, *command):
    sockets = []
    while len(sockets) < int(count):
        opening = (websockets.connect(url, open_timeout=60, ping_interval=None) for _ in range(5))
        sockets += await asyncio.gather(*opening)
    await (await asyncio.create_subprocess_exec(*command)).wait()
    for number, socket in enumerate(sockets):
        await socket.send(str(number))
    echoes = sum([await socket.recv() == str(number) for number, socket in enumerate(sockets)])
    await asyncio.gather(*(socket.close() for socket in sockets))
    print(echoes, "echoes")


asyncio.run(main(*sys.argv[1:]))
