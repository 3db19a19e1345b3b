/** Names of the arbiter's port, units, packages and files: corosync-qnetd(8) there, corosync-qdevice(8) on the nodes. */

/** The certificate of the arbiter's own authority: public. */
export const authorityFile = '/etc/corosync/qnetd/nssdb/qnetd-cacert.crt';

/** An NSS database with the cluster's certificate and its private key. */
export const nodeCertificates = '/etc/corosync/qdevice/net/nssdb';

/** corosync-qnetd(8): TCP. The nodes connect to it. */
export const arbiterPort = 5403;

/**
 * corosync-qdevice(8) brings the vote of the arbiter to each node. Its unit requires Corosync and stops with it, but only a boot starts it again. So
 * every restart of Corosync must also start it.
 */
export const qdeviceUnit = 'corosync-qdevice.service';

/** Debian packages for the nodes and for the arbiter. */
export const qdevicePackage = 'corosync-qdevice';
export const qnetdPackage = 'corosync-qnetd';

export const qnetdUnit = 'corosync-qnetd.service';
