/** The room that a new volume takes on a node, as in src/node/relais/volume/: `first_size` of rule.py, and the metadata of disks.py. */

const [gib, metadataBytes, inodeBytes] = [2 ** 30, 2 ** 27, 8192];

/** Its image, and the plain copy for `relais files`. */
export const firstBytes = (usedBytes: number, files = 0): number =>
  gib * (2 + Math.floor((1.5 * Math.max(usedBytes, files * inodeBytes)) / gib)) + metadataBytes + usedBytes;

/** The node itself needs room, too. */
export const reserveBytes = gib;
