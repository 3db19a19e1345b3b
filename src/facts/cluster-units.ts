/** The units of Corosync, Pacemaker and their assistants, which start and stop together. */

/**
 * corosync-qdevice(8) brings the vote of the arbiter to each node. Its unit requires Corosync and stops with it, but only a boot starts it again. So
 * every restart of Corosync must also start it.
 */
export const qdeviceUnit = 'corosync-qdevice.service';

/** It starts and stops with Corosync. systemd does not start or stop it alone. */
export const sbdUnit = 'sbd.service';

/** The settings of sbd and Pacemaker. If a setting appears twice, the last one counts. */
export const sbdSettings = '/etc/default/sbd';

export const daemonUnits = ['corosync.service', qdeviceUnit, 'pacemaker.service', sbdUnit];
