/** Jobs and workers end before their database leaves, and at once when it has failed: see dependent-work.sh. */

import { programText } from '../../command/program-text.ts';
import { quote } from '../../command/quote.ts';
import type { ClusterConfig, NodeConfig } from '../../config/cluster-config.ts';
import type { FileElement } from '../../plan/element.ts';
import { programFiles } from '../programs.ts';
import { namedIn, readyAttributeOf } from './names.ts';

/** @param attributes those of its databases, by address */
export const dependentWork = (attributes: ReadonlyMap<string, readonly string[]>): string => {
  const cases = [...attributes].map(([ip, names]) => `    ${quote(ip)}) attributes=${quote(names.join(' '))} ;;\n`);
  const find = `find_attributes() {\n  case $1 in\n${cases.join('')}    *) attributes= ;;\n  esac\n}\n`;
  return programText(import.meta.url, './dependent-work.sh').replace(/^(#.*\n)*/, (comment) => comment + find);
};

export const dependentWorkFiles = (config: ClusterConfig, node: NodeConfig): readonly FileElement[] => {
  const uses = config.services.flatMap(({ address, databases = [] }) =>
    databases.length === 0
      ? []
      : [[address.ip, databases.map(({ engine }) => readyAttributeOf(namedIn(config, engine)))] as const],
  );
  return uses.length === 0 ? [] : programFiles(config, node, { 'dependent-work': dependentWork(new Map(uses)) });
};
