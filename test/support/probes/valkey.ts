/** Probe for Valkey, or Redis: fields of one hash. The page speaks the protocol itself, so it needs no package. */
import { copiedWithinMs, linesOn, makeText, type Probe, pageOf, textValue } from './probe.ts';

/**
 * @param host the server's name for the page
 * @param own shell words for valkey-cli, by which a node finds its own server
 */
export const valkeyAt = (host: string, own: string): Probe => ({
  ...{ name: 'valkey', mayLoseMs: copiedWithinMs, packages: [], make: makeText },
  pages: {
    'valkey.php': pageOf(`$server = fsockopen('${host}', 6379, timeout: 2);
stream_set_timeout($server, 3);
$ask = function ($command) use ($server) {
  fwrite($server, "$command\\r\\n");
  $answer = (string) fgets($server);
  return str_starts_with($answer, ':') ? (int) substr($answer, 1) : throw new Exception("Valkey: $answer");
};
if ($do == 'replace' && !$ask("HEXISTS probes $key")) absent();
if ($do == 'delete') $ask("HDEL probes $key") || absent();
elseif ($do != 'prepare') $ask("HSET probes $key $value");`),
  },
  read: async (lab, node) =>
    (await linesOn(lab, node, `"$(command -v valkey-cli || command -v redis-cli)" -e ${own} hgetall probes`)).flatMap(
      (key, at, lines) => (at % 2 === 0 ? [{ key, ...textValue(lines[at + 1] ?? '') }] : []),
    ),
});

/** localhost:6379 leads to the node with the address. The node's own server also listens at 127.0.0.2. */
export const valkey = valkeyAt('localhost', '-h 127.0.0.2');
