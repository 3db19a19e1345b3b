/** Shows one minute of a chart, as `relais why --at` prints it. */
import { useEffect, useRef, useState } from 'preact/hooks';

/** Give it the minute as its key, so that it never shows the answer for another one. */
export const LookBack = ({ atS, onClose }: { readonly atS: number; readonly onClose: () => void }) => {
  const [text, setText] = useState('Asking the nodes …');
  const box = useRef<HTMLElement>(null);
  useEffect(() => {
    const left = new AbortController();
    fetch(`/why?at=${atS}`, { signal: left.signal })
      .then((answer) => answer.text())
      .then(setText, () => setText('relais web does not answer.'));
    return () => left.abort();
  }, [atS]);
  useEffect(() => {
    box.current?.scrollIntoView({ block: 'nearest' });
  }, [text]);
  return (
    <aside ref={box} class="look-back" aria-label="One minute">
      <p>
        <code>relais why --at "{new Date(atS * 1000).toISOString().slice(0, 16).replace('T', ' ')}"</code>
        <button type="button" onClick={onClose}>
          Close
        </button>
      </p>
      <pre aria-live="polite">{text}</pre>
    </aside>
  );
};
