/** The lines of Apache's virtual host for a program from Debian's packages. */
import { notSetUpText, openMark, type PackagedProgram, programFolder } from '../../packaged/packaged-program.ts';

/** @param handler runs PHP */
export const programLines = (program: PackagedProgram, handler: string): readonly string[] => {
  const { name, root, written, closed, answersAll, environment = {} } = program;
  const folder = `${programFolder(name)}/${written}`;
  return [
    `DocumentRoot ${root}`,
    'DirectoryIndex index.php',
    ...Object.entries(environment).map(([variable, value]) => `SetEnv ${variable} ${value}`),
    ...directory(root, answersAll === true ? ['FallbackResource /index.php'] : []),
    ...(written === undefined ? [] : [`Alias /${written} ${folder}`, ...directory(folder, [])]),
    ...section('FilesMatch', String.raw`"\.php$"`, [`SetHandler "${handler}"`]),
    ...closed.flatMap((path) => section('LocationMatch', `"^${path}"`, ['Require all denied'])),
    ...section('If', `"! -e '${openMark(name)}'"`, ['Require all denied', `ErrorDocument 403 "${notSetUpText}"`]),
  ];
};

/** Without CGIPassAuth, PHP does not get the passwords and tokens of an API. */
const directory = (folder: string, more: readonly string[]): readonly string[] =>
  section('Directory', folder, [
    'Options FollowSymLinks',
    'AllowOverride All',
    'Require all granted',
    'CGIPassAuth On',
    ...more,
  ]);

export const section = (name: string, argument: string, lines: readonly string[]): readonly string[] => [
  `<${name} ${argument}>`,
  ...lines.map((line) => `    ${line}`),
  `</${name}>`,
];
