/** Jobs, workers and notices report to this machine, so that the reports outlast every node. */
import { once } from 'node:events';
import http from 'node:http';
import type { Report } from './judge-work.ts';

const port = 8790;

/** For `webhook:` of `notify:`. @param gateway this machine's address in the lab */
export const noticesUrl = (gateway: string): string => `http://${gateway}:${port}/notice`;

/** A line for sh or cron that reports. It needs only bash. @param text letters, digits and dots */
export const reportLine = (gateway: string, kind: Report['kind'], text: string): string =>
  `timeout 5 bash -c 'exec 3<>/dev/tcp/${gateway}/${port}; echo -en "GET /${kind}/$HOSTNAME/${text} HTTP/1.0\\r\\n\\r\\n" >&3; read -u 3'`;

/** Adds each report to the list. @returns what ends it */
export const listen = async (gateway: string, reports: Report[]): Promise<() => void> => {
  const server = http.createServer((request, response) => {
    const [, kind, node = '', text = ''] = (request.url ?? '').split('/');
    const atMs = Date.now();
    let body = '';
    request.on('data', (part: Buffer) => (body += part.toString()));
    request.on('end', () => {
      if (kind === 'notice') reports.push({ ...(JSON.parse(body) as Pick<Report, 'node' | 'text'>), kind, atMs });
      if (kind === 'job' || kind === 'worker') reports.push({ kind, node, text, atMs });
      response.end();
    });
  });
  await once(server.listen(port, gateway), 'listening');
  return () => server.close().closeAllConnections();
};
