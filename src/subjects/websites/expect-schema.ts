/** The schema of `expect:`, for sites and for programs. */
import * as z from 'zod';
import { nameOf, textOf } from '../../config/grammar/grammar.ts';
import { described } from '../../config/schema/fields.ts';

/** A URL that can be written into a server's configuration or a health check. */
export const url = (code: string, schemes: readonly string[], remedy: string) =>
  textOf({
    code,
    why: (text) => {
      const odd = /[^\w.~:/?#[\]@!&()*+,=%-]/u.exec(text)?.[0];
      if (odd !== undefined) return `holds ${nameOf(odd)}`;
      if (!schemes.some((scheme) => text.startsWith(`${scheme}://`)))
        return `does not begin with ${schemes.join(':// or ')}://`;
      return URL.canParse(text) ? undefined : 'is not a URL';
    },
    pattern: `^(${schemes.join('|')})://`,
    remedy,
  });

export const healthPath = textOf({
  code: 'config/bad-expected-path',
  why: (text) => (/^\/(?!\/)[\w.~/?=&%+-]*$/.test(text) ? undefined : 'is not the path of a page'),
  pattern: '^/',
  remedy: 'Write the path as in a URL: /health.',
});

const expectedText = textOf({
  code: 'config/bad-expected-text',
  why: (text) => {
    if (text === '' || text.length > 100) return 'is not from 1 to 100 characters long';
    if (!/^[\p{L}\p{N}]/u.test(text)) return 'does not begin with a letter or a digit';
    const odd = /[^\p{L}\p{N} .,:!?/_=()-]/u.exec(text)?.[0];
    return odd === undefined ? undefined : `holds ${nameOf(odd)}`;
  },
  remedy: 'Write some words of the page: letters, digits, spaces and simple punctuation.',
});

/** How to recognise a healthy page. Visitors are sent to a node where it is healthy. */
export const expectSchema = described(
  z.union([
    described(healthPath, 'The page to request. It is healthy unless it answers with a server error (5xx).', '/health'),
    z.strictObject({
      path: described(healthPath, 'The page to request. Default: /.', '/health').optional(),
      status: described(z.int().min(100).max(599), 'The HTTP status that the answer must have.', 200).optional(),
      text: described(expectedText, 'Words that the page must contain.', 'Welcome').optional(),
    }),
  ]),
  'How relais recognises a healthy page. Visitors are sent to a node where the page is healthy. Default: the first page answers without a server error.',
  '/health',
);

const localUrl = url(
  'config/bad-expected-url',
  ['http', 'https'],
  'Write a URL that the program answers on its node: http://127.0.0.1:3000/health.',
);

/** For a program without sites: the URL that it answers on its node. */
export const expectUrlSchema = described(
  z.union([
    described(
      localUrl,
      'A URL of the program. It is healthy unless it answers with a server error (5xx).',
      'http://127.0.0.1:3000/health',
    ),
    z.strictObject({
      url: described(localUrl, 'The URL that is requested on each node.', 'http://127.0.0.1:3000/health'),
      status: described(z.int().min(100).max(599), 'The HTTP status that the answer must have.', 200).optional(),
      text: described(expectedText, 'Words that the answer must contain.', 'OK').optional(),
    }),
  ]),
  'How relais recognises a healthy program. Visitors are sent to a node where the program is healthy. Default: it accepts connections.',
  'http://127.0.0.1:3000/health',
);
