/** The part of `relais status` about PHP’s sessions. */
import type { FactValues } from '../../facts/fact.ts';
import type { StatusPart } from '../status-part.ts';
import { sessionsNotCopied } from './findings.ts';
import { copiedSessions } from './sessions-fact.ts';

const facts = { sessions: copiedSessions };

declare module '../../work/status/observed.ts' {
  interface SubjectAnswers extends FactValues<typeof facts> {}
}

export const status: StatusPart = {
  facts,
  findings: { copies: [sessionsNotCopied] },
  meanings: {
    'Files that programs write': [['status/sessions-not-copied', 'visitors would log in again after a move']],
  },
};
