/** Apache reads an .htaccess as www-data. So a site that can write one may have only harmless rules in it. */
import type { SiteConfig } from '../../config/site-config.ts';
import { servedFolder, siteFolder } from '../../config/site-names.ts';
import { programFolder } from '../packaged/packaged-program.ts';
import { programNamed } from '../packaged/program-list.ts';
import type { Form } from '../plain-server.ts';

/** Whether the site's user can write files that Apache reads, while Apache has another site. */
export const isGuarded = ({ serverName, program, isAlone, ownFolders = [] }: SiteConfig): boolean =>
  !isAlone &&
  ownFolders.some(
    (path) => programNamed(program)?.written !== undefined || path.startsWith(`${siteFolder(serverName)}/`),
  );

/** Has the top .htaccess of the admin's folder, which the site can't change here. */
export const rulesFile = ({ serverName }: SiteConfig, form: Form): string =>
  `/etc/apache2/${form}/${serverName}.htaccess`;

/** The highest folder that visitors get, and in which the site may write. */
export const writtenTop = (site: SiteConfig): string => {
  const program = programNamed(site.program);
  return program === undefined ? servedFolder(site) : `${programFolder(program.name)}/${program.written}`;
};

/** None of them takes an expression or a path. Any other gives HTTP 500, so a folder that it was to protect stays closed. */
export const harmless = ['Order', 'Allow', 'Deny', '<Files', '<FilesMatch', '<IfModule', '<Limit', '<LimitExcept'];

export const ruleLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => /^(?!#|<\/)./.test(line));

export const isUnfitRule = (line: string): boolean =>
  !new RegExp(String.raw`^(${harmless.join('|')})\s`, 'i').test(line);
