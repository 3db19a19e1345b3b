/** Dialog for planned work. Shows what visitors would notice, asks for a confirmation, and then starts the work. */
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { WorkWish } from '../../../actions/planned-work/check-work.ts';
import type { WorkAnswer } from '../app.ts';
import { askServer, canWork } from './server.ts';

/** The work behind a button, and the title of its dialog. */
export interface Wish {
  readonly work: WorkWish;
  readonly title: string;
}

export type OnWish = (wish: Wish) => void;

interface ButtonParts {
  readonly wish: WorkWish;
  /** The node or service, for screen readers. */
  readonly on: string;
  readonly onWish: OnWish;
  /** Another command is running, so the lock would refuse a second one. */
  readonly isWorking: boolean;
  readonly children: ComponentChildren;
}

export const WorkButton = ({ wish, on, onWish, isWorking, children }: ButtonParts) => {
  if (!canWork) return null;
  const label = [children].flat().join('');
  return (
    <button
      type="button"
      disabled={isWorking}
      aria-label={`${label}: ${on}`}
      onClick={() => onWish({ work: wish, title: `${label}: ${on}` })}
    >
      {children}
    </button>
  );
};

type Stage = { readonly kind: 'predicting' | 'working' } | { readonly kind: 'answered'; readonly answer: WorkAnswer };

/** There is one dialog for the whole page, because the button that opened it may disappear during the work. It is made again each time, so that a late answer reaches no other one. */
export const WorkDialog = ({ wish, onClose }: { readonly wish: Wish; readonly onClose: () => void }) => {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = useRef<HTMLButtonElement>(null);
  const [stage, setStage] = useState<Stage>({ kind: 'predicting' });
  const [typed, setTyped] = useState('');
  const ask = async (kind: 'predicting' | 'working', path: '/predict' | '/work', body: unknown): Promise<void> => {
    setStage({ kind });
    setStage({ kind: 'answered', answer: await askServer(path, body) });
  };
  useEffect(() => {
    dialog.current?.showModal();
    void ask('predicting', '/predict', wish.work);
  }, [wish]);
  const carryOut = (digest: string): void => {
    // This button disappears, so the focus must move first.
    close.current?.focus();
    void ask('working', '/work', { wish: wish.work, digest, typed });
  };
  const answer = stage.kind === 'answered' ? stage.answer : undefined;
  const digest = answer?.kind === 'fit' ? answer.digest : undefined;
  const toType = digest !== undefined && wish.work.kind === 'reboot' ? wish.work.node : undefined;
  const name = useRef<HTMLInputElement>(null);
  useEffect(() => name.current?.focus(), [toType]);
  return (
    <dialog ref={dialog} aria-labelledby="work" onClose={onClose}>
      <h2 id="work">{wish.title}</h2>
      <div class="says" aria-live="polite">
        {stage.kind === 'predicting' && <p>Asking Pacemaker what this would do …</p>}
        {stage.kind === 'working' && (
          <p>Running. You can close this dialog: the work continues, and the page shows its progress.</p>
        )}
        {answer?.says.map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
      {toType !== undefined && (
        <label>
          This node will go down. To confirm, type {toType}:{' '}
          <input ref={name} value={typed} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      )}
      <p class="choice">
        <button ref={close} type="button" onClick={() => dialog.current?.close()}>
          {digest === undefined ? 'Close' : 'Cancel'}
        </button>
        {digest !== undefined && (
          <button
            type="button"
            class="do"
            disabled={toType !== undefined && typed !== toType}
            onClick={() => carryOut(digest)}
          >
            Continue
          </button>
        )}
      </p>
    </dialog>
  );
};
