/** Asks name servers from another machine, which needs no package for that. */
import { asLogin, command } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import type { DnsRecord } from '../../config/dns-records.ts';
import type { Host, RunOptions } from '../../hosts/host.ts';

export interface DnsQuestion {
  /** An address, or `resolver` for the machine's own. Only that one is asked to recurse. */
  readonly server: string;
  readonly name: string;
  readonly type: DnsRecord['type'];
  /** Default: udp. */
  readonly protocol?: 'udp' | 'tcp';
}

/** `records`: also those of a referral, and none for a name that does not exist. `failed`: the server has answered with an error. */
export type DnsAnswer =
  | { readonly kind: 'records'; readonly records: readonly DnsRecord[] }
  | { readonly kind: 'failed' | 'refused' | 'no-route' | 'silent' };

/** Returns an answer for each question, in their order. */
export type AskDns = (questions: readonly DnsQuestion[]) => Promise<readonly DnsAnswer[]>;

const program = programText(import.meta.url, './ask-dns.pl');

/** Each question is a process there. */
const mostAtOnce = 50;

export const dnsAskerOn =
  (host: Host, options: RunOptions): AskDns =>
  async (questions) => {
    // Loaded only when it is needed, to start quickly.
    const { default: packets } = await import('dns-packet');
    const answers: DnsAnswer[] = [];
    for (let at = 0; at < questions.length; at += mostAtOnce) {
      const words = questions.slice(at, at + mostAtOnce).map(({ server, name, type, protocol = 'udp' }, id) => {
        const flags = server === 'resolver' ? packets.RECURSION_DESIRED : 0;
        const query = packets.encode({ type: 'query', id, flags, questions: [{ name, type }] });
        return `${protocol},${server},${query.toString('hex')}`;
      });
      const { stdout } = await host.run({ ...asLogin(command('perl', '-e', program, ...words)), name: 'dns' }, options);
      const lines = new Map([...stdout.matchAll(/^(\d+) (\S+)$/gm)].map(([, id, text = '']) => [Number(id), text]));
      answers.push(...words.map((_, id) => readAnswer(lines.get(id) ?? 'silent', packets.decode)));
    }
    return answers;
  };

const readAnswer = (text: string, decode: typeof import('dns-packet').decode): DnsAnswer => {
  if (text === 'refused' || text === 'no-route' || text === 'silent') return { kind: text };
  try {
    const { flags = 0, answers = [], authorities = [] } = decode(Buffer.from(text, 'hex'));
    // RFC 1035, 4.1.1: not truncated, and no error or "no such name".
    if ((flags & 0x200) !== 0 || ![0, 3].includes(flags & 0xf)) return { kind: 'failed' };
    const records = [...answers, ...authorities].flatMap((each): readonly DnsRecord[] =>
      each.type === 'A' || each.type === 'AAAA' || each.type === 'NS' || each.type === 'CNAME'
        ? [{ name: each.name.toLowerCase(), type: each.type, value: each.data.toLowerCase() }]
        : each.type === 'MX'
          ? [{ name: each.name.toLowerCase(), type: each.type, value: each.data.exchange.toLowerCase() }]
          : [],
    );
    return { kind: 'records', records };
  } catch {
    return { kind: 'failed' };
  }
};
