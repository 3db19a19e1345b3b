/** An admin's day: what is typed as root on any server. A reinstallation runs the same scripts of a package as an upgrade. */
import { aptInstall } from './plain-server.ts';
import type { WebServer } from './sites.ts';

const upgrade = `${aptInstall} --reinstall`;

/** The firewalls accept all that comes in: src/subjects/firewall tests closed ports. Here it counts which rules they remove. */
const ofMachine = {
  'reload and upgrade nftables': `${aptInstall} nftables; systemctl enable --now nftables; systemctl reload nftables
${upgrade} nftables`,
  'reload and upgrade ufw': `systemctl disable --now nftables; ${aptInstall} ufw
ufw default allow incoming; ufw --force enable; ufw reload; ${upgrade} ufw`,
  'reload and upgrade firewalld': `ufw disable; systemctl mask firewalld; ${aptInstall} firewalld
firewall-offline-cmd --set-default-zone=trusted; systemctl unmask firewalld; systemctl enable --now firewalld
firewall-cmd --reload; ${upgrade} firewalld`,
  'ban an address with fail2ban': `systemctl disable --now firewalld; ${aptInstall} fail2ban python3-systemd
systemctl start fail2ban; until fail2ban-client status sshd; do sleep 1; done
fail2ban-client set sshd banip 192.0.2.7; systemctl restart fail2ban`,
  'upgrade podman': `${upgrade} podman netavark`,
};

export const choresWith = (server: WebServer): Readonly<Record<string, string>> => ({
  // Debian names Pacemaker's old logs by their date, so they rotate only once on one day.
  'rotate the logs': `${aptInstall} logrotate; rm -f /var/log/pacemaker/*.log-*
logrotate --force /etc/logrotate.conf`,
  'upgrade PHP': `${upgrade} "php$(ls /etc/php)-fpm"`,
  'upgrade the web server': `${upgrade} ${server === 'nginx' ? 'nginx nginx-common' : 'apache2 apache2-bin'}`,
  ...(server === 'nginx' ? ofMachine : {}),
});
