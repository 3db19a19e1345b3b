/** pebble, an ACME authority for tests, on a lab's client. It validates at once, by a DNS of its own that leads every name to one address. */
import { get } from 'node:https';
import type { Lab } from '../../src/extras/lab/lab.ts';
import { runOn } from '../../src/extras/lab/log-in.ts';

interface Pebble {
  /** Who signed pebble's own certificate. */
  readonly ca: string;
  /** Who signs the certificates that it gives. */
  readonly root: string;
  /** Certificate and key by which it signs. */
  readonly signer: string;
}

/** @param ip where every name leads */
export const raisePebble = async (lab: Lab, ip: string): Promise<Pebble> => {
  const { address } = lab.client;
  const {
    exitCode,
    stdout: ca,
    stderr,
  } = await runOn(lab, 'client', ['sh', '-c', startPebble, 'sh', address, ip], {
    timeoutMs: 300_000,
  });
  if (exitCode !== 0) throw new Error(stderr);
  return {
    ca,
    root: await ask(lab, ca, 'roots'),
    signer: `${await ask(lab, ca, 'intermediates')}\n${await ask(lab, ca, 'intermediate-keys')}`,
  };
};

/** Who signs the certificates of the lab's running pebble. */
export const rootOfPebble = async (lab: Lab): Promise<string> =>
  await ask(lab, (await runOn(lab, 'client', ['cat', '/srv/pebble/cert.pem'])).stdout, 'roots');

const ask = ({ client }: Lab, ca: string, what: string): Promise<string> =>
  new Promise((resolve, reject) => {
    get({ host: client.address, port: 15_000, path: `/${what}/0`, ca, agent: false }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString()));
      response.on('end', () => resolve(text));
    }).on('error', reject);
  });

/** $1 is its address, $2 the one where names lead. */
const startPebble = `set -e
DEBIAN_FRONTEND=noninteractive; export DEBIAN_FRONTEND
{ apt-get -q update && apt-get -q -y install --no-install-recommends pebble openssl curl; } >/dev/null 2>&1
mkdir -p /srv/pebble && cd /srv/pebble
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -days 30 -subj /CN=pebble \\
  -addext "subjectAltName=IP:$1" 2>/dev/null
cat >config.json <<END
{ "pebble": { "listenAddress": "0.0.0.0:14000", "managementListenAddress": "0.0.0.0:15000", "certificate": "/srv/pebble/cert.pem",
  "privateKey": "/srv/pebble/key.pem", "httpPort": 80, "tlsPort": 443, "ocspResponderURL": "", "externalAccountBindingRequired": false } }
END
systemd-run --quiet --unit=pebble-names pebble-challtestsrv -defaultIPv4 "$2" -defaultIPv6 "" -dns01 127.0.0.1:8053 -http01 "" -https01 "" \\
  -tlsalpn01 ""
systemd-run --quiet --unit=pebble --setenv=PEBBLE_VA_NOSLEEP=1 pebble -config /srv/pebble/config.json -dnsserver 127.0.0.1:8053
timeout 30 sh -c 'until openssl s_client -connect 127.0.0.1:15000 </dev/null >/dev/null 2>&1; do sleep 0.1; done'
cat cert.pem`;

/**
 * Makes a certificate 80 days old, with 10 to go. Its input: `signer`. $1 is its name, $2 the folder of the account.
 */
export const dateBack = `set -e
cd "$2/$1"; umask 077; cat >signer
day() { date --utc --date "$1 days" +%Y%m%d%H%M%SZ; }
openssl x509 -in cert.pem -CA signer -CAkey signer -not_before "$(day -80)" -not_after "$(day +10)" -out dated
mv dated cert.pem; rm signer`;
