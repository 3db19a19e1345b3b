/** The checklist of `relais status`, as text. */
import type { ChecklistItem } from '../actions/checklist.ts';
import { remedyLines } from '../diagnostic/render.ts';

export const checklistText = (items: readonly ChecklistItem[]): string =>
  items
    .flatMap(({ item, done, purpose, remedy }) => [
      `[${done ? 'x' : ' '}] ${item.padEnd(8)} ${purpose}`,
      ...(done ? [] : remedyLines({ remedy })),
    ])
    .map((line) => `${line}\n`)
    .join('');

/** One line below a GREEN status; nothing if all is done. */
export const checklistHint = (items: readonly ChecklistItem[]): string => {
  const open = items.filter(({ done }) => !done).map(({ item }) => item);
  return open.length === 0 ? '' : `\nOpen before going live: ${open.join(', ')}. See: relais status --checklist\n`;
};
