/** Reads the quorum device of any corosync.conf, also of one that was written by hand. */

import type { CorosyncItem } from '../formats/corosync/conf.ts';
import { parseCorosyncConf } from '../formats/corosync/parse-corosync-conf.ts';
import { inside, setting } from './corosync-members.ts';

/** corosync-qdevice(8): without a model, it does not start. */
export const devicesIn = (text: string): readonly (readonly CorosyncItem[])[] =>
  inside(parseCorosyncConf(text).conf?.items ?? [], 'quorum')
    .flatMap((quorum) => inside(quorum, 'device'))
    .filter((device) => setting(device, 'model') !== '');

/** @param text of a corosync.conf. */
export const namesDevice = (text: string): boolean => devicesIn(text).length > 0;

/** Returns '' for a device without a host, and undefined without a device. @param text of a corosync.conf. */
export const deviceHostIn = (text: string): string | undefined => {
  const [device] = devicesIn(text);
  return device && setting(inside(device, 'net').flat(), 'host');
};

/** Without TLS, a node needs no certificate. This is possible only under corosync: in the file. @param text of a corosync.conf. */
export const usesTls = (text: string): boolean =>
  setting(inside(devicesIn(text)[0] ?? [], 'net').flat(), 'tls') !== 'off';
