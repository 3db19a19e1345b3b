import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  familyOf,
  holds,
  hostPart,
  ipOfValue,
  ipValue,
  overlap,
  parseIp,
  parseSubnet,
  printIp,
  printSubnet,
  type Subnet,
  sameIp,
  sameNetwork,
} from './ip.ts';

const net = (text: string): Subnet => parseSubnet(text)!;

describe('an address', () => {
  it.each([
    ...[
      '',
      '1.2.3',
      '1.2.3.256',
      '1.2.3.4.5',
      'a.b.c.d',
      '1.2.3.-4',
      '1.2.3.004',
      '0x7f.0.0.1',
      ' 1.2.3.4',
      '1.2.3.4/24',
    ],
    ...[':', ':::', '1::2::3', '1:2:3:4:5:6:7', '::12345', 'fe80::1%eth0', '::ffff:01.2.3.4', '::1.2.3.4', '1.2.3.4::'],
  ])('is none in %j', (text) => {
    expect(parseIp(text)).toBeUndefined();
  });

  it('is written in one way, whichever way it came', async () => {
    const texts = ['192.0.2.1', 'FD99:0:0:0:0:0:0:12', '2001:db8:0:1:0:0:0:1', '::', '1::', '2001:db8::1:0:0:1'];
    expect(texts.map((text) => printIp(parseIp(text)!))).toEqual([
      ...['192.0.2.1', 'fd99::12', '2001:db8:0:1::1', '::', '1::', '2001:db8::1:0:0:1'],
    ]);
    await fc.assert(
      fc.property(fc.oneof(fc.ipV4(), fc.ipV6()), (text) => {
        const ip = parseIp(text);
        fc.pre(ip !== undefined);
        expect(sameIp(printIp(ip), text)).toBe(true);
        expect(printIp(ipOfValue(ipValue(ip), familyOf(ip)))).toBe(printIp(ip));
      }),
    );
  });

  it('is compared as what it means', () => {
    expect(sameIp('2001:db8::1', '2001:DB8:0:0::0:1')).toBe(true);
    expect(sameIp('192.0.2.1', '192.0.2.10')).toBe(false);
    expect(sameIp('x', 'x')).toBe(false);
  });

  it.each([
    ['192.0.2.0', 24, 'all zeros'],
    ['192.0.2.255', 24, 'all ones'],
    ['192.0.2.255', 23, 'a host'],
    ['192.0.2.0', 31, 'a host'],
    ['2001:db8::', 64, 'all zeros'],
  ] as const)('%s is in a network of /%i: %s', (text, prefix, part) => {
    expect(hostPart(parseIp(text)!, prefix)).toBe(part);
  });
});

describe('a network', () => {
  it.each([
    ['192.0.2.1', '192.0.2.254', 24, true],
    ['192.0.2.1', '192.0.3.1', 24, false],
    ['192.0.2.1', '192.0.3.1', 23, true],
    ['192.0.2.65', '192.0.2.127', 26, true],
    ['192.0.2.65', '192.0.2.128', 26, false],
    ['2001:db8::1', '2001:db8::ffff', 64, true],
    ['2001:db8:0:1::1', '2001:db8:0:2::1', 64, false],
    ['192.0.2.1', '2001:db8::1', 0, false],
    ['192.0.2.1', '198.51.100.1', 0, true],
  ] as const)('of %s and of %s, of /%i, is the same: %s', (a, b, prefix, same) => {
    expect(sameNetwork(a, b, prefix)).toBe(same);
  });

  it('is that of any address in it', () => {
    expect(printSubnet(net('192.168.78.133/24'))).toBe('192.168.78.0/24');
    expect(printSubnet(net('10.1.2.3'))).toBe('10.1.2.3/32');
    expect(printSubnet(net('200.1.2.3/0'))).toBe('0.0.0.0/0');
    expect(printSubnet(net('2001:db8::7/32'))).toBe('2001:db8::/32');
    expect(holds(net('10.0.0.0/30'), '10.0.0.3')).toBe(true);
    expect(holds(net('10.0.0.0/30'), '10.0.0.4')).toBe(false);
    for (const text of ['1.2.3.4/33', '1.2.3.4/x', '1.2.3/24', 'default', '1.2.3.4/24/24']) {
      expect(parseSubnet(text), text).toBeUndefined();
    }
  });

  it('overlaps another one, whichever is larger', () => {
    expect(overlap(net('10.0.0.0/8'), net('10.213.4.0/24'))).toBe(true);
    expect(overlap(net('10.213.4.0/24'), net('10.0.0.0/8'))).toBe(true);
    expect(overlap(net('10.213.4.0/24'), net('10.213.5.0/24'))).toBe(false);
  });
});
