/** A web server inside a stack, such as Traefik or nginx, whose settings do not fit the nodes. */
import path from 'node:path';
import { wordsOf } from './container-options.ts';
import { fieldsOf, scalar } from './fields.ts';
import { type Reading, type ServiceRead, within } from './reading.ts';
import type { Container } from './stack.ts';

export const withoutSite = 'Give the stack a separate service and address, without a site: relais init ./compose.yaml';

/** The site speaks http to the container. A redirect to HTTPS sends visitors to the site again, without an end. */
export const checkRedirect = (
  programs: readonly ServiceRead[],
  containers: readonly Container[],
  reading: Reading,
): void => {
  const { wishes, compose, refuse } = reading;
  const visited = containers.find(({ ports }) => ports.some(({ target }) => target === 80));
  const proxy = programs.find(({ name }) => name === visited?.name);
  if (wishes.front === undefined || proxy === undefined) return;
  if (!/\b443\b/.test(JSON.stringify(proxy.fields.ports ?? ''))) return;
  // A file that can't be read shows nothing.
  const [settings = ''] = within({ ...reading, refuse: () => {} }, proxy.name, () => settingsOf(proxy, reading));
  if (!alwaysRedirects(settings)) return;
  refuse(
    'redirects-to-https',
    `${proxy.name} would get the visitors of ${wishes.front.site} by http and redirect them to HTTPS, so they never get a page.`,
    `${withoutSite}\nOr write under compose: without: [${proxy.name}], and the port of the program behind it: port: SERVICE:PORT`,
    compose.placeOf('services', proxy.name, 'ports'),
  );
};

/** Its command, and the files that it gets from this machine or by COPY, without comments. @throws BadText */
const settingsOf = ({ fields, volumes }: ServiceRead, { compose, disk }: Reading): string => {
  const { context = '.', dockerfile = 'Dockerfile' } = fieldsOf(fields.build);
  const folder = path.resolve(compose.folder, scalar(context));
  const recipe = fields.build == null ? '' : (disk.textOf(path.resolve(folder, scalar(dockerfile))) ?? '');
  const copied = [...recipe.matchAll(/^COPY +(\S+\.(?:ya?ml|toml|conf)) /gim)].map(([, file = '']) =>
    path.join(folder, file),
  );
  const mounted = volumes
    .filter(({ key, to }) => key.startsWith('.') && /^\/etc\/(nginx|traefik)\b/.test(to))
    .map(({ key }) => path.resolve(compose.folder, key))
    .flatMap((source) => (disk.filesIn(source) ?? ['']).map((file) => path.join(source, file)))
    .filter((file) => !/\.(json|pem|key|crt)$/.test(file));
  const texts = [...copied, ...mounted].map((file) => disk.textOf(file) ?? '');
  return [...wordsOf(fields.command), ...texts].join('\n').replaceAll(/^\s*#.*/gm, '');
};

/** A server that heeds X-Forwarded-Proto may see that the visitor has HTTPS already. */
const alwaysRedirects = (settings: string): boolean => {
  if (/forwardedHeaders|\$http_x_forwarded_proto/i.test(settings)) return false;
  const plain = settings.split(/\bserver\s*\{/).filter((server) => /\blisten\s+(\S*:)?80\b/.test(server));
  return plain.length > 0 ? plain.every(onlyRedirects) : /\bredirections[.:\s]+entrypoint\b/i.test(settings);
};

/** A `server` of nginx. A redirect counts at its top, or in `location /`. */
const onlyRedirects = (server: string): boolean =>
  !/_pass\s|\bif\s*\(/.test(server) &&
  /\breturn\s+30[178]\s+["']?https:\/\//.test(server.replaceAll(/\blocation (?!\s*\/\s*\{)[^{}]*\{[^{}]*\}/g, ''));
