/** People who use the applications of test/stories/sites/site-office.sh: by HTTPS, and with git over ssh. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { askSite, doDuring, form, type Office, type Sent, type Task } from './staff.ts';

const ask: typeof askSite = (office, site, ...rest) => askSite(office, `${site}.corp.test`, ...rest);

const editPage: Task = async (office, id) => {
  const { cookies } = await ask(office, 'wiki', '/doku.php', 302, form({ do: 'login', u: 'admin', p: 'wikipass1' }));
  const cookie = [...new Map(cookies.map((each) => [each.split('=')[0], each])).values()].join('; ');
  const { content } = await ask(office, 'wiki', `/doku.php?id=${id}&do=edit`, 200, { headers: { cookie } });
  const sectok = /name="sectok" value="(\w+)"/.exec(content)?.[1] ?? '';
  await ask(office, 'wiki', '/doku.php', 302, form({ id, sectok, 'do[save]': '1', wikitext: id, prefix: '.' }, cookie));
  return async (later) => (await ask(later, 'wiki', `/doku.php?id=${id}&do=export_raw`, 200)).content.trim() === id;
};

const toRedmine = (body?: string, type = 'application/json'): Sent => ({
  ...(body !== undefined && { body }),
  headers: { authorization: `Basic ${btoa('admin:admin')}`, 'content-type': type },
});

export const addProject = (office: Office): Promise<unknown> =>
  ask(office, 'tickets', '/projects.json', 201, toRedmine('{"project":{"name":"IT","identifier":"it"}}'));

const fileTicket: Task = async (office, subject) => {
  const [filename, file] = [`${subject}.txt`, subject.repeat(2000)];
  const sent = await ask(office, 'tickets', '/uploads.json', 201, toRedmine(file, 'application/octet-stream'));
  const { id, token } = JSON.parse(sent.content).upload;
  const issue = { project_id: 'it', subject, uploads: [{ token, filename }] };
  const made = await ask(office, 'tickets', '/issues.json', 201, toRedmine(JSON.stringify({ issue })));
  return async (later) => {
    const read = async (path: string) => (await ask(later, 'tickets', path, 200, toRedmine())).content;
    const found = await read(`/issues/${JSON.parse(made.content).issue.id}.json`);
    return found.includes(subject) && (await read(`/attachments/download/${id}`)) === file;
  };
};

const bookRoom: Task = async (office, name) => {
  await ask(office, 'wiki', '/rooms/', 200, { body: name });
  return async (later) => (await ask(later, 'wiki', '/rooms/', 200)).content.includes(name);
};

/** It accepts the first host key that it sees under the server's name, and no other one. */
const git = async ({ ip, folder }: Office, script: string, name: string): Promise<string> => {
  const options = `HostName=${ip} HostKeyAlias=git.corp.test StrictHostKeyChecking=accept-new UpdateHostKeys=no
    UserKnownHostsFile=${folder}/known_hosts IdentitiesOnly=yes BatchMode=yes ConnectTimeout=90 ServerAliveInterval=5`;
  const ssh = `ssh -F none -i ${folder}/key ${options.replaceAll(/\S+/g, '-o $&').replaceAll(/\s+/g, ' ')}`;
  const start = `set -e; git init -q work; cd work; origin=git@git.corp.test:/srv/git/tools.git`;
  const env = { ...process.env, GIT_SSH_COMMAND: ssh };
  return (await promisify(execFile)('sh', ['-c', `${start}\n${script}`, 'sh', name], { cwd: folder, env })).stdout;
};

const push: Task = async (office, name) => {
  const commit = 'git -c user.name=Staff -c user.email=staff@corp.test commit -q --allow-empty -m "$1"';
  const id = await git(office, `${commit}; git push -q $origin "HEAD:refs/heads/$1"; git rev-parse HEAD`, name);
  return async (later) => (await git(later, 'git ls-remote $origin "$1"', name)).startsWith(id.trim());
};

export const workDuring = doDuring.bind(undefined, { editPage, fileTicket, bookRoom, push });
