/** Reads and compares IP addresses and networks. Different spellings of the same address are equal. */
import ipaddr from 'ipaddr.js';

export type IpAddress = ipaddr.IPv4 | ipaddr.IPv6;

/** Returns undefined for invalid text, also with a zone (`%eth0`), leading zeros or spaces. */
export const parseIp = (text: string): IpAddress | undefined => {
  // This test is faster than ipaddr.js, which throws for each invalid text. It also refuses ::192.0.2.1, which is obsolete
  // (RFC 4291, 2.5.5.1), but which ipaddr.js reads as ::ffff:192.0.2.1.
  if (!/^(?!::\d+\.)[\da-f]*[:.][\da-f:.]*$/i.test(text)) return undefined;
  if (ipaddr.IPv4.isValidFourPartDecimal(text)) return ipaddr.IPv4.parse(text);
  if (!ipaddr.IPv6.isValid(text)) return undefined;
  const embedded = text.slice(text.lastIndexOf(':') + 1);
  return embedded.includes('.') && parseIp(embedded) === undefined ? undefined : ipaddr.IPv6.parse(text);
};

export const familyOf = (ip: IpAddress): 4 | 6 => (ip.kind() === 'ipv4' ? 4 : 6);

/** Prints an address in its standard form, as in inet_ntop(3) and RFC 5952. */
export const printIp = (ip: IpAddress): string => ('toRFC5952String' in ip ? ip.toRFC5952String() : ip.toString());

export const ipValue = (ip: IpAddress): bigint => BigInt(`0x${Buffer.from(ip.toByteArray()).toString('hex')}`);

export const ipOfValue = (value: bigint, family: 4 | 6): IpAddress =>
  ipaddr.fromByteArray([...Buffer.from(value.toString(16).padStart(family === 4 ? 8 : 32, '0'), 'hex')]);

/** Returns false if one of the texts is not an address. */
export const sameIp = (a: string, b: string): boolean => {
  const [left, right] = [parseIp(a), parseIp(b)];
  return left !== undefined && right !== undefined && printIp(left) === printIp(right);
};

/** Tells whether both addresses are in the same network with this prefix length. */
export const sameNetwork = (a: string, b: string, prefix: number): boolean => {
  const [left, right] = [parseIp(a), parseIp(b)];
  return left !== undefined && right !== undefined && matches(left, right, prefix);
};

const matches = (one: IpAddress, other: IpAddress, prefix: number): boolean =>
  one.kind() === other.kind() && one.match(other, prefix);

/** Classifies the bits after the prefix: all 0 is the network's own address, all 1 is the broadcast address of IPv4. */
export const hostPart = (ip: IpAddress, prefix: number): 'all zeros' | 'all ones' | 'a host' => {
  const bits = bitsOf(ip) - prefix;
  if (bits < 2) return 'a host';
  const most = (1n << BigInt(bits)) - 1n;
  const host = ipValue(ip) & most;
  return host === 0n ? 'all zeros' : host === most ? 'all ones' : 'a host';
};

const bitsOf = (ip: IpAddress): 32 | 128 => (familyOf(ip) === 4 ? 32 : 128);

export interface Subnet {
  /** The lowest address. */
  readonly base: IpAddress;
  readonly prefix: number;
}

/** Returns for example `255.255.255.0` for a prefix of 24. */
export const maskOf = ({ base, prefix }: Subnet): IpAddress =>
  ipaddr[base.kind() === 'ipv4' ? 'IPv4' : 'IPv6'].subnetMaskFromPrefixLength(prefix);

/** Returns the network of an address such as `192.0.2.11/24`. Without a prefix, the network has only this address. */
export const parseSubnet = (text: string): Subnet | undefined => {
  const [address = '', written, ...more] = text.split('/');
  const ip = parseIp(address);
  if (ip === undefined || more.length > 0 || (written !== undefined && !/^\d{1,3}$/.test(written))) return undefined;
  const prefix = Number(written ?? bitsOf(ip));
  if (prefix > bitsOf(ip)) return undefined;
  const free = BigInt(bitsOf(ip) - prefix);
  return { base: ipOfValue((ipValue(ip) >> free) << free, familyOf(ip)), prefix };
};

export const printSubnet = ({ base, prefix }: Subnet): string => `${printIp(base)}/${prefix}`;

/** Returns each valid network once, in its standard form, sorted. */
export const uniqueSubnets = (texts: readonly string[]): readonly string[] =>
  [...new Set(texts.flatMap((text) => parseSubnet(text) ?? []).map(printSubnet))].toSorted();

export const holds = ({ base, prefix }: Subnet, address: string): boolean => {
  const ip = parseIp(address);
  return ip !== undefined && matches(base, ip, prefix);
};

export const overlap = (one: Subnet, other: Subnet): boolean =>
  matches(one.base, other.base, Math.min(one.prefix, other.prefix));
