/** Names of the arbiter's port, units, packages and files: corosync-qnetd(8) there, corosync-qdevice(8) on the nodes. */

/** The certificate of the arbiter's own authority: public. */
export const authorityFile = '/etc/corosync/qnetd/nssdb/qnetd-cacert.crt';

/** An NSS database with the cluster's certificate and its private key. */
export const nodeCertificates = '/etc/corosync/qdevice/net/nssdb';

/** corosync-qnetd(8): TCP. The nodes connect to it. */
export const arbiterPort = 5403;

/** Debian packages for the nodes and for the arbiter. */
export const qdevicePackage = 'corosync-qdevice';
export const qnetdPackage = 'corosync-qnetd';

export const qnetdUnit = 'corosync-qnetd.service';
