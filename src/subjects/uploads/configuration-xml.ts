/** Prints the configuration of Syncthing for one user on one node. Syncthing 1.19 (Debian 12) and 1.29 (Debian 13) accept the same text. It has no secrets. */
import { escapeValue } from '../../formats/xml/characters.ts';
import { apiSocket, stateFolder } from './copied-folder.ts';
import type { CopiedFolder, CopyPeer } from './copied-folders-element.ts';
import { isDeviceId } from './device-id.ts';

export interface CopyConfiguration {
  readonly user: string;
  /** The node that this configuration is for. */
  readonly node: string;
  readonly port: number;
  readonly folders: readonly CopiedFolder[];
  readonly peers: readonly CopyPeer[];
  /** Node name → id. A node without a key is left out. */
  readonly deviceIds: ReadonlyMap<string, string>;
}

/**
 * A file is on one disk alone while Syncthing waits. By default it lowers its own priority, and works on one folder for each processor: on a small node,
 * the hourly scan of a large folder would hold up all others, and the snapshots of SQLite.
 */
export const configurationXml = ({ user, node, port, folders, peers, deviceIds }: CopyConfiguration): string => {
  const devices = peers.flatMap((peer) => {
    const id = deviceIds.get(peer.name);
    return id === undefined ? [] : [{ ...peer, id }];
  });
  const own = peers.find(({ name }) => name === node)?.addresses ?? [];
  return `<!-- Made by relais: relais.yaml says what is copied. Changes made here are lost at the next relais apply. -->
<configuration version="36">
${folders.map((folder) => folderXml(folder, user, devices)).join('')}${databasesXml(user, devices)}${devices
  .map(
    ({ id, name, addresses }) =>
      `  <device id="${id}" name="${escapeValue(name)}" compression="never">${addresses.map((address) => `<address>${listenUrl(address, port)}</address>`).join('')}</device>\n`,
  )
  .join(
    '',
  )}  <gui enabled="true"><address>${apiSocket(user)}</address><unixSocketPermissions>0600</unixSocketPermissions><apikey>relais</apikey></gui>
  <options>
${own.map((address) => `    <listenAddress>${listenUrl(address, port)}</listenAddress>\n`).join('')}    <globalAnnounceEnabled>false</globalAnnounceEnabled><localAnnounceEnabled>false</localAnnounceEnabled>
    <relaysEnabled>false</relaysEnabled><natEnabled>false</natEnabled><stunKeepaliveStartS>0</stunKeepaliveStartS>
    <urAccepted>-1</urAccepted><crashReportingEnabled>false</crashReportingEnabled><autoUpgradeIntervalH>0</autoUpgradeIntervalH>
    <announceLANAddresses>false</announceLANAddresses><startBrowser>false</startBrowser><reconnectionIntervalS>5</reconnectionIntervalS>
    <setLowPriority>false</setLowPriority><maxFolderConcurrency>8</maxFolderConcurrency>
  </options>
</configuration>
`;
};

/**
 * fsWatcherDelayS: a new file is sent after a second. caseSensitiveFS: without it, large folders are twenty times slower. maxConflicts: keeps all conflict
 * copies. cleanoutDays: 0 is never; clean-versions deletes by keepDays. autoNormalize: does not rename files that a program knows by their names.
 * pullerPauseS: a file that could not be fetched, for example while the other node restarted, would wait for a minute.
 */
const folderXml = (
  { path, keepDays = 30 }: CopiedFolder,
  user: string,
  devices: readonly { readonly id: string }[],
): string =>
  `  <folder id="${escapeValue(path)}" path="${escapeValue(path)}" type="sendreceive" rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="1" ignorePerms="false" autoNormalize="false">
    <filesystemType>basic</filesystemType>
    ${devices.map(({ id }) => `<device id="${id}"/>`).join('')}
    <minDiskFree unit="%">5</minDiskFree>
    <versioning type="simple"><param key="keep" val="${mostVersions}"/><param key="cleanoutDays" val="0"/><param key="keepDays" val="${keepDays}"/><fsPath>${escapeValue(versionsFolder(user, path))}</fsPath><fsType>basic</fsType></versioning>
    <caseSensitiveFS>true</caseSensitiveFS>
    <maxConflicts>-1</maxConflicts>
    <pullerPauseS>5</pullerPauseS>
  </folder>
`;

/** The limit for one file. Without it, a file that is written all the time would fill the disk. */
const mostVersions = 50;

/** The folder for snapshots of SQLite databases. Each node writes its own snapshots, so no old versions are kept. */
const databasesXml = (user: string, devices: readonly { readonly id: string }[]): string =>
  `  <folder id="${databasesId}" path="${stateFolder}/${user}/databases" type="sendreceive" rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="1" ignorePerms="false" autoNormalize="false">
    <filesystemType>basic</filesystemType>
    ${devices.map(({ id }) => `<device id="${id}"/>`).join('')}
    <minDiskFree unit="%">5</minDiskFree>
    <caseSensitiveFS>true</caseSensitiveFS>
    <pullerPauseS>5</pullerPauseS>
  </folder>
`;

const databasesId = 'relais-databases';

/** Returns the folder for files that another node has deleted or replaced. */
export const versionsFolder = (user: string, path: string): string => `${stateFolder}/${user}/versions${path}`;

const listenUrl = (address: string, port: number): string =>
  `tcp://${address.includes(':') ? `[${address}]` : address}:${port}`;

/** Values in a configuration that relais wrote. */
export interface ConfigurationInForce {
  /** Paths. */
  readonly folders: readonly string[];
  /** Node name → id. */
  readonly deviceIds: ReadonlyMap<string, string>;
}

export const readConfigurationXml = (xml: string): ConfigurationInForce => ({
  folders: [...xml.matchAll(/<folder id="([^"]+)"/g)].flatMap(([, id = '']) => (id === databasesId ? [] : [id])),
  deviceIds: new Map(
    [...xml.matchAll(/<device id="([^"]+)" name="([^"]+)"/g)].flatMap(([, id = '', name = '']) =>
      isDeviceId(id) ? [[name, id] as const] : [],
    ),
  ),
});
