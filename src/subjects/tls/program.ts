/**
 * The program that gets certificates on a node: it signs them with the cluster's own authority, or fetches them by ACME (RFC 8555). It renews them in
 * time, and reloads the server. Each node does this itself, with a key that never leaves it.
 *
 * The answer to an ACME challenge is always TOKEN.THUMBPRINT, with the thumbprint of the account, which all nodes share. So the node with the address can
 * answer for all nodes, and a node gets its certificate while another one serves.
 */
import { scratchFolder } from '../../command/command.ts';
import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { Form } from '../plain-server.ts';
import type { ConfiguredKind } from '../service-kind.ts';

export const tlsPaths = (form: Form) => ({
  authority: `/var/lib/${form}/authority`,
  acme: `/var/lib/${form}/acme`,
  /** One line of assignments for each certificate: see `assignments`. */
  list: `/etc/${form}/certificates.sh`,
  program: `/usr/local/lib/${form}/certificates`,
  /** The CA certificate of an ACME authority without a public certificate. */
  acmeAuthority: `/etc/${form}/acme-authority.pem`,
  /** uacme(1) offers every kind of challenge, and uses the first one that its hook accepts. */
  hook: `/usr/local/lib/${form}/acme-http`,
  /** Registers an ACME account that belongs to the admin's account. */
  bind: `/usr/local/lib/${form}/bind-acme-account`,
  unit: `/etc/systemd/system/${form}-certificates`,
});

export const { authority: authorityFolder, acme: acmeFolder } = tlsPaths('relais');

/** The variables of certificates.sh. '' means none. */
export type Certificate = Readonly<
  Record<'server' | 'issuer' | 'pem' | 'unit' | 'directory' | 'email' | 'permitted' | 'names', string>
>;

export const assignments = (certificate: Certificate): string =>
  `${Object.entries(certificate)
    .map(([name, value]) => `${name}=${quote(value)}`)
    .join(' ')}\n`;

/** The program stores this beside a certificate, and makes a new one when it differs. */
export const lineOf = ({ server, issuer, pem, unit, directory, email, permitted, names }: Certificate): string =>
  [server, issuer, pem, unit, directory, email, permitted, names].map((word) => word || '-').join(' ');

/** Records the requested names and the failed ones, for the program that started uacme. */
export const acmeHookText = `[ "$1" = done ] || echo "$1 $3" >>"\${RELAIS_ASKED:-/dev/null}"
[ "$2" = http-01 ]
`;

/** `KEYID KEY` of the admin's account at the authority. */
export const bindingFile = `${acmeFolder}/binding`;

/** $1 is `ensure` (creates a temporary certificate if there is none) or `renew`. `ensure` gets its lines of the list on stdin. */
export const certificatesProgram = (kinds: readonly ConfiguredKind[], form: Form = 'relais'): string => {
  const { authority, acme, hook, bind, list } = tlsPaths(form);
  return `authority=${authority} acme=${acme} hook=${hook} bind=${bind} list=${list} form=${form}
umask 077
${scratchFolder('work')}
# What answers ACME for every name.
acme_answer() {
  case $1 in
${kinds.flatMap((kind) => answerLines(kind, form)).join('\n')}
  esac
}
${programText(import.meta.url, './certificates.sh')}`;
};

const answerLines = ({ name, acme }: ConfiguredKind, form: Form): readonly string[] =>
  acme === undefined
    ? []
    : [
        `    ${name}) answer='${acme.pathIn(form)}'; sed "s/THUMBPRINT/$thumbprint/" >"$answer.relais-new" <<'END' ;;`,
        `${acme.answer}END`,
      ];

/** sh: creates the authority for the cluster $3 in the folder $1. It may sign only for the names in $2 (RFC 5280, 4.2.1.10). */
export const makeAuthority = `umask 077
mkdir -p "$1" && cd "$1" || exit 1
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key.new -out ca.pem.new -days 3650 -subj "/CN=$3 (relais)" \\
  -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign,cRLSign -addext "nameConstraints=critical,$2" 2>&1 || exit 1
# The purpose comes last: without it, the next apply begins again.
rm -f purpose && sync ca.key.new ca.pem.new && mv ca.key.new ca.key && mv ca.pem.new ca.pem &&
printf '%s\\n' "$2" >purpose && sync purpose .`;

/** sh: creates the key of the account in the folder $1. */
export const makeAcmeAccount = `umask 077
mkdir -p "$1/private" && rm -f "$1/registered" "$1/purpose" &&
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$1/private/key.pem" 2>&1 &&
sync "$1/private/key.pem" "$1/private" && printf '%s\\n' "$2" >"$1/purpose" && sync "$1/purpose" "$1"`;
