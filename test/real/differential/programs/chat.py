"""An application with long-lived connections: WebSockets and server-sent events."""

import asyncio

from aiohttp import web


async def page(_request):
    return web.Response(text="chat\n")


async def echo(request):
    socket = web.WebSocketResponse()
    await socket.prepare(request)
    async for message in socket:
        await socket.send_str(message.data)
    return socket


async def events(request):
    """Stays open after its event, so a server that buffers it delivers nothing."""
    stream = web.StreamResponse(headers={"Content-Type": "text/event-stream"})
    await stream.prepare(request)
    await stream.write(b"data: first\n\n")
    await asyncio.sleep(30)
    return stream


app = web.Application()
app.add_routes([web.get("/", page), web.get("/socket", echo), web.get("/events", events)])
web.run_app(app, host="127.0.0.1", port=8001, shutdown_timeout=1)
