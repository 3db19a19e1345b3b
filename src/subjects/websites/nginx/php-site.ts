/** The lines of nginx's server block for PHP, and for a program from Debian's packages. */
import { notSetUpText, openMark, type PackagedProgram, programFolder } from '../../packaged/packaged-program.ts';
import type { Form } from '../../plain-server.ts';
import { slowestAnswerS } from '../sites.ts';
import { refuseHidden } from './own-site.ts';
import { ifStream, jumpTo } from './streams.ts';

/**
 * Events would wait until the buffer is full, and that is larger than nginx's own.
 * @param limit refuses requests while PHP's queue is full. It holds for events, too: each stream takes a worker.
 */
export const phpLines = (limit: readonly string[], form: Form, parameters: Environment): readonly string[] => [
  ...phpLocation([...limit, ifStream(form, jumpTo('@stream'))], parameters),
  ...location('@stream', ['fastcgi_buffering off;', ...passToPhp(parameters)]),
];

type Environment = Readonly<Record<string, string>>;

/** Moodle, Nextcloud and MediaWiki have paths behind the name of the file: /index.php/Page (RFC 3875, PATH_INFO). */
const phpLocation = (first: readonly string[], environment: Environment = {}): readonly string[] =>
  location(String.raw`~ \.php(/|$)`, [...first, ...passToPhp(environment)]);

const passToPhp = (environment: Environment): readonly string[] => [
  'include snippets/fastcgi-php.conf;',
  // The real folder, not the link to it: opcache would continue with the previous version.
  'fastcgi_param SCRIPT_FILENAME $realpath_root$fastcgi_script_name;',
  'fastcgi_param DOCUMENT_ROOT $realpath_root;',
  ...Object.entries(environment).map(([variable, value]) => `fastcgi_param ${variable} ${value};`),
  `fastcgi_read_timeout ${slowestAnswerS}s;`,
  'fastcgi_buffer_size 64k;',
  'fastcgi_buffers 8 64k;',
  'fastcgi_pass unix:/run/php/php-fpm.sock;',
];

export const programLines = (
  program: PackagedProgram,
  limit: readonly string[],
  form: Form,
  parameters: Environment,
): readonly string[] => {
  const { name, root, written, closed, answersAll } = program;
  const environment = { ...program.environment, ...parameters };
  const missing = answersAll === true ? '/index.php?$args' : '=404';
  return [
    `root ${root};`,
    'index index.php;',
    `if (!-e ${openMark(name)}) { return 403 "${notSetUpText}"; }`,
    ...closed.map((path) => `if ($uri ~ "^${path}") { return 403; }`),
    refuseHidden(form),
    `location / { try_files $uri $uri/ ${missing}; }`,
    ...(written === undefined
      ? []
      : location(`^~ /${written}/`, [
          `root ${programFolder(name)};`,
          'add_header X-Content-Type-Options nosniff;',
          ...location(String.raw`~ /\.(?!well-known/)`, ['return 404;']),
          ...phpLocation(limit, environment),
        ])),
    ...phpLocation(limit, environment),
  ];
};

export const location = (match: string, lines: readonly string[]): readonly string[] => [
  `location ${match} {`,
  ...lines.map((line) => `    ${line}`),
  '}',
];
