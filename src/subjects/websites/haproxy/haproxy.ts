/** HAProxy with the admin's own configuration. */
import * as z from 'zod';
import { described, path } from '../../../config/schema/fields.ts';
import { visible } from '../../../diagnostic/text-width.ts';
import type { Element, FileElement } from '../../../plan/element.ts';
import { adapted } from '../../plain-server.ts';
import type { ConfigurationFault, ConfiguredKind, ElementContext } from '../../service-kind.ts';
import { linesOf, toBinding } from '../binding.ts';
import { withPlainPaths } from '../sites.ts';
import { packagesSchema } from '../sites-schema.ts';

const etc = '/etc/haproxy';
const unit = 'haproxy.service';

/** systemd.unit(5). In Debian, systemd restarts HAProxy itself, without Pacemaker. */
const unitOrder = `# Made by relais: the cluster starts and stops HAProxy, so at a shutdown the cluster goes first.
[Unit]
Before=pacemaker.service

[Service]
Restart=no
TimeoutStopSec=5
`;

const elements = ({ server, node, content }: ElementContext): readonly Element[] => {
  const file: FileElement = {
    kind: 'file',
    node: node.name,
    path: `/etc/systemd/system/${unit}.d/relais.conf`,
    content: unitOrder,
    mode: 0o644,
    owner: 'root:root',
    of: 'systemd',
    origin: server.place,
  };
  return [
    file,
    ...(server.conf === undefined
      ? []
      : [
          {
            ...file,
            path: `${etc}/haproxy.cfg`,
            content: content.textOf(server.conf),
            source: server.conf,
            keepAs: `${etc}/haproxy.cfg.before-relais`,
            of: haproxy.name,
          },
        ]),
  ];
};

/** @param words what `haproxy -c` printed: `[ALERT] (12) : config : parsing [FILE:3] : unknown keyword 'x' …`. */
const readFault = (words: string): ConfigurationFault => {
  const line = words.split('\n').find((each) => each.includes('[ALERT]')) ?? '';
  const place = /\[(?<file>\/[^:\]]+):(?<line>\d+)\]/.exec(line)?.groups;
  const output = line.replace(/^.*?\] : /, '').replace(/^.*?: config : /, '');
  return {
    output: output === '' ? 'it does not say why' : visible(output.slice(0, 300)),
    at: place?.file === undefined ? undefined : { file: visible(place.file), line: Number(place.line) },
  };
};

export const haproxy: ConfiguredKind = {
  name: 'haproxy',
  title: 'HAProxy',
  schema: described(
    z.strictObject({
      conf: described(
        path('Write the path of a file, relative to relais.yaml: ./haproxy.cfg.'),
        'Your haproxy.cfg. relais does not change it, and tests it before it is used. It must listen on ports (bind :80), not on the service address, which is only on one node.',
        './haproxy.cfg',
      ),
      packages: packagesSchema.optional(),
    }),
    'HAProxy always runs on every node. Only the address moves.',
  ),
  packages: ['haproxy', 'curl'],
  unit,
  process: 'haproxy',
  ports: [80],
  readsHtaccess: false,
  configuration: {
    folder: etc,
    // Without the file, HAProxy is not started, so there is nothing to test.
    test: `[ ! -e ${etc}/haproxy.cfg ] || haproxy -c -f ${etc}/haproxy.cfg`,
    readFault,
    remedyForUnknown: () => 'Correct its spelling, or remove it: this HAProxy does not know it.',
    certificateLines: (pem) => `crt ${pem}`,
    // With `transparent` it may listen on any address (configuration manual, 5.1).
    bindingsIn: (text) =>
      linesOf(text).flatMap(({ line, words: [name, addresses = '', ...rest] }) =>
        name !== 'bind' || rest.includes('transparent')
          ? []
          : addresses
              .split(',')
              .flatMap((address) =>
                toBinding(line, address.replace(/^ipv[46]@/, ''), (port) => ['bind', `:${port}`, ...rest].join(' ')),
              ),
      ),
    reload: 'gracefully (no request is lost)',
  },
  elements,
  plainFiles: () => [adapted(`${etc}/haproxy.cfg`, `${etc}/haproxy.cfg`, (text) => withPlainPaths(haproxy, text))],
  // Its log is a file only if rsyslog is installed.
  errorLog: () => 'journalctl -u haproxy',
};
