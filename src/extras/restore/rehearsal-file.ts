/** Takes out of a relais.yaml all that would reach the real site, its store, its provider or its people. */
import type { Document } from 'yaml';
import { keysAt, pathsLike, remove, set, textAt, textsLike } from './document.ts';

/** A section that relais learns later is left out, too, until somebody has thought about it. */
const harmless = ['cluster', 'nodes', 'fencing', 'accept', 'failover', 'services', 'metrics', 'updates', 'mayDiffer'];

/** @param arbiter a spare machine. @returns sentences about what was changed */
export const makeRehearsal = (file: Document, arbiter: string | undefined): readonly string[] => {
  const sections = keysAt(file, []).filter((name) => !harmless.includes(name));
  const work = ['jobs', 'workers'].filter((name) => pathsLike(file, ['services', '*', name]).length > 0);
  remove(file, ...sections.map((name) => [name]), ...work.map((name) => ['services', '*', name]));
  if (arbiter !== undefined) set(file, ['arbiter'], arbiter);
  set(file, ['fencing'], 'none');
  set(file, ['backups'], 'none');
  const leftOut = [...sections.filter((name) => name !== 'arbiter' || arbiter === undefined), ...work];
  return [
    ...(leftOut.length === 0 ? [] : [`The rehearsal's file leaves out: ${leftOut.join(', ')}.`]),
    ...signOwnCertificates(file),
  ];
};

/** A failed renewal would count against the real site's limits at the authority. */
const signOwnCertificates = (file: Document): readonly string[] => {
  const ordered = pathsLike(file, ['services', '*', 'tls']).filter((at) =>
    textsLike(file, at, [...at, 'issuer']).includes('auto'),
  );
  for (const at of ordered) {
    const redirect = textAt(file, [...at, 'redirect']);
    set(file, at, redirect === undefined ? 'own' : { issuer: 'own', redirect });
  }
  return ordered.length === 0 ? [] : ['It has tls: own in place of tls: auto, so browsers warn of its certificate.'];
};
