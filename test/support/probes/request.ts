/** One request of a probe, over a new connection. */
import http from 'node:http';
import type { Answer, Probe, Sent } from './probe.ts';

/**
 * How long each visitor of a test waits, from the first SYN to the end of the answer. Linux repeats a SYN for the last time in this span after 31 or 35 s,
 * depending on tcp_syn_linear_timeouts, so dropping SYNs for longer than that fails a request.
 */
export const visitorTimeoutMs = 60_000;

/** Never rejects. */
export const ask = (
  { ip, site }: { readonly ip: string; readonly site: string },
  { name, port, site: own }: Probe,
  query: string,
  sent?: Sent,
): Promise<Answer> =>
  new Promise((resolve) => {
    let isConnected = false;
    const headers = {
      host: own ?? site,
      'content-length': sent?.body.length ?? 0,
      ...(sent && { 'content-type': sent.type }),
    };
    const request = http.request({
      host: ip,
      port,
      path: `/${name}.php?${query}`,
      method: 'POST',
      headers,
      agent: false,
    });
    const limit = setTimeout(() => {
      request.destroy(new Error(`no ${isConnected ? 'answer' : 'connection'} within ${visitorTimeoutMs / 1000} s`));
    }, visitorTimeoutMs);
    const fail = ({ message }: Error): void => resolve({ kind: isConnected ? 'unknown' : 'not sent', error: message });
    request.on('socket', (socket) => socket.once('connect', () => (isConnected = true)));
    request.on('close', () => clearTimeout(limit));
    request.on('error', fail);
    request.on('response', (response) => {
      let text = '';
      response.on('data', (part: Buffer) => (text += part.toString()));
      response.on('error', fail);
      response.on('end', () => {
        const node = /^ok (\S+)$/.exec(text)?.[1];
        const error = `HTTP ${response.statusCode} ${text.replaceAll(/\s+/g, ' ').trim().slice(0, 200)}`;
        if (response.statusCode === 200 && node !== undefined) resolve({ kind: 'acknowledged', node });
        else resolve({ kind: response.statusCode === 410 ? 'absent' : 'unknown', error });
      });
    });
    request.end(sent?.body);
  });
