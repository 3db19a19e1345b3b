/** Visitors of examples/guestbook who write entries with pictures all the while, and look later whether each one that was accepted is there. */
import http from 'node:http';

const serverName = 'guests.test';
const everyMs = 200;

export interface Written {
  /** Texts of the entries that the site has said are stored. */
  readonly accepted: readonly string[];
  /** Visitors who got an error, or no answer. */
  readonly refused: number;
  /** Longest time that a visitor waited for "stored", in ms. */
  readonly longestMs: number;
}

/** Five new entries a second from before `work` until after it, whether or not those before were answered. */
export const writeWhile = async (ip: string, label: string, work: () => Promise<unknown>): Promise<Written> => {
  const accepted: string[] = [];
  const open = new Set<Promise<void>>();
  let [count, refused, longestMs] = [0, 0, 0];
  const write = async (text: string): Promise<void> => {
    const began = performance.now();
    const { status } = await ask(ip, '/', entryWithPicture(text));
    longestMs = Math.max(longestMs, performance.now() - began);
    if (status === 303) accepted.push(text);
    else refused += 1;
  };
  const timer = setInterval(() => {
    count += 1;
    const one = write(`${label}-${count}.`).finally(() => open.delete(one));
    open.add(one);
  }, everyMs);
  try {
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(open);
  }
  return { accepted, refused, longestMs: Math.round(longestMs) };
};

/** Those that a visitor does not find: their text is not on the page, or their picture can't be fetched. Files follow a move within seconds. */
export const findLost = async (ip: string, accepted: readonly string[]): Promise<readonly string[]> => {
  let missing = await findMissing(ip, accepted);
  const endMs = performance.now() + 30_000;
  while (missing.length > 0 && performance.now() < endMs) {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    missing = await findMissing(ip, missing);
  }
  return missing;
};

const findMissing = async (ip: string, accepted: readonly string[]): Promise<readonly string[]> => {
  const { status, body } = await ask(ip, '/?all');
  if (status !== 200) throw new Error(`The guestbook answers with ${status}: ${body.slice(0, 300)}`);
  const pictures = new Map(
    [...body.matchAll(/<\/b>: (\S+)\s*<br><img [^>]*src="([^"]+)"/g)].map(([, text = '', picture = '']) => [
      text,
      picture,
    ]),
  );
  const lost: string[] = [];
  for (const text of accepted) {
    const picture = pictures.get(text);
    if (picture === undefined || (await ask(ip, picture)).status !== 200) lost.push(text);
  }
  return lost;
};

/** One dot: GIF89a. */
const dot = Buffer.from('R0lGODlhAQABAIAAAP///wAAACwAAAAAAQABAAACAkQBADs=', 'base64');
const boundary = 'relais-guestbook';

const entryWithPicture = (text: string): Buffer =>
  Buffer.concat([
    Buffer.from(
      ['name', 'text']
        .map(
          (name) =>
            `--${boundary}\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${name === 'text' ? text : 'Ada'}\r\n`,
        )
        .join(''),
    ),
    Buffer.from(
      `--${boundary}\r\nContent-Disposition: form-data; name="picture"; filename="dot.gif"\r\nContent-Type: image/gif\r\n\r\n`,
    ),
    dot,
    Buffer.from(`\r\n--${boundary}--\r\n`),
  ]);

interface Answer {
  /** 0 where none came. */
  readonly status: number;
  readonly body: string;
}

const ask = (ip: string, path: string, content?: Buffer): Promise<Answer> =>
  new Promise((resolve) => {
    const method = content === undefined ? 'GET' : 'POST';
    const headers = {
      host: serverName,
      ...(content && {
        'content-type': `multipart/form-data; boundary=${boundary}`,
        'content-length': content.length,
      }),
    };
    const request = http.request({ host: ip, path, method, headers, agent: false, timeout: 30_000 }, (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        body += part;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, body }));
      response.on('error', () => resolve({ status: 0, body }));
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve({ status: 0, body: '' }));
    request.end(content);
  });
