/** Sends a form to a page as a browser would, or reads the page, over a new connection to a given address. */
import { isIP } from 'node:net';
import type { Secret } from '../command/secret.ts';

interface FormPage {
  readonly ip: string;
  readonly port: number;
  /** The Host header. */
  readonly site: string;
  readonly path: string;
  /** Default: http. */
  readonly scheme?: 'https' | undefined;
  /** Fields as a browser encodes them; without it, the page is only read. */
  readonly form?: string;
  /** Default: that of a form without files. */
  readonly contentType?: string;
  /** USER:PASSWORD, for basic authentication. */
  readonly login?: Secret | undefined;
  readonly timeoutMs: number;
}

export interface FormAnswer {
  readonly status: number;
  readonly text: string;
}

const mostBytes = 16 * 1024 * 1024;

/** Never rejects. @returns undefined without a complete answer */
export const sendForm = ({
  ip,
  port,
  site,
  path,
  scheme,
  form,
  contentType = 'application/x-www-form-urlencoded',
  login,
  timeoutMs,
}: FormPage): Promise<FormAnswer | undefined> =>
  new Promise((resolve) => {
    const { request } = process.getBuiltinModule(scheme === undefined ? 'node:http' : 'node:https');
    const secured = scheme === undefined ? {} : { servername: isIP(site) ? '' : site, rejectUnauthorized: false };
    const sent =
      form === undefined ? {} : { 'content-type': contentType, 'content-length': String(Buffer.byteLength(form)) };
    const asking = request({
      ...{ host: ip, port, path, agent: false, method: form === undefined ? 'GET' : 'POST', ...secured },
      auth: login?.reveal(),
      headers: { host: site, 'user-agent': 'relais-drill', ...sent },
    });
    const finish = (answer: FormAnswer | undefined): void => {
      clearTimeout(limit);
      resolve(answer);
      asking.destroy();
    };
    const limit = setTimeout(() => finish(undefined), timeoutMs);
    asking.on('error', () => finish(undefined));
    asking.on('response', (response) => {
      const pieces: Buffer[] = [];
      let bytes = 0;
      response.on('error', () => finish(undefined));
      response.on('data', (piece: Buffer) => {
        bytes += piece.length;
        if (bytes > mostBytes) finish(undefined);
        else pieces.push(piece);
      });
      response.on('end', () =>
        finish({ status: response.statusCode ?? 0, text: Buffer.concat(pieces).toString('utf8') }),
      );
    });
    asking.end(form);
  });
