import { describe, expect, it } from 'vitest';
import { hasPython, startPython } from '../../../../test/support/python.ts';

const python = startPython(
  `import json, os, socket, sys, tempfile, time
from relais.compose.move.before_move import *
`,
);

describe.skipIf(!hasPython)('before a move', () => {
  it('a container stays if one that serves needs it, also through others', async () => {
    const needs = { gate: ['web'], web: ['answers'], answers: [], mailer: ['web'], clock: ['mailer'] };
    expect(await python('print(json.dumps(find_workers(given, ["gate"])))', needs)).toEqual(['clock', 'mailer']);
  });

  // The kernel's own lines for one socket.
  it.each([
    ['a port', 'AF_INET, socket.SOCK_STREAM', '("0.0.0.0", 0)', true],
    ['a port of UDP', 'AF_INET, socket.SOCK_DGRAM', '("0.0.0.0", 0)', true],
    ['a socket in a folder', 'AF_UNIX', 'f"{net}/php fpm"', true],
    ['only its way to the database', 'AF_INET, socket.SOCK_STREAM', '("127.0.0.77", 0)', false],
    ['only its name server', 'AF_INET, socket.SOCK_DGRAM', '("127.0.0.11", 0)', false],
    ['only a socket without a file', 'AF_UNIX', '""', false],
  ])('a container may serve others or not: it has %s', async (_, kind, place, wanted) => {
    const found = await python(
      `with tempfile.TemporaryDirectory() as net, socket.socket(socket.${kind}) as own:
    own.bind(${place})
    if own.type == socket.SOCK_STREAM:
        own.listen()
    for name in ("unix", "tcp", "udp"):
        head, *lines = open(f"/proc/net/{name}", errors="replace")
        with open(f"{net}/{name}", "w") as file:
            file.writelines([head, *(line for line in lines if f" {os.fstat(own.fileno()).st_ino} " in line)])
    print(json.dumps(may_serve(net)))`,
      null,
    );
    expect(found).toBe(wanted);
  });

  it('a container that gives no answer is not taken for a worker', async () => {
    expect(await python('print(json.dumps(may_serve(given)))', '/proc/0/net')).toBe(true);
  });

  it('a request ends after a minute, also if the clock is set back', async () => {
    const found = await python(
      `with tempfile.NamedTemporaryFile() as file:
    print(json.dumps([os.utime(file.name, (0, time.time() - age)) or Request(file.name).is_open() for age in given]))`,
      [0, 61, -3600],
    );
    expect(found).toEqual([true, false, false]);
  });
});
