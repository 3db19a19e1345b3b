/** The program restart-servers.sh, with what it has to know. An apply runs it, and so does a node that undoes an apply. */
import { programText } from '../../command/program-text.ts';
import { agentsFolder } from '../../subjects/agent-files.ts';
import { expectationFile, lastWords } from './unit-agent.ts';

export const restartProgram = `agent=${agentsFolder}/unit expectations=${expectationFile('')}
last_words() {
${lastWords}
}
${programText(import.meta.url, './restart-servers.sh')}`;
