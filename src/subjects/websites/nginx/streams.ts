/** Server-sent events and WebSockets get a location without buffers: nginx can't switch them off in an `if`. */
import type { Form } from '../../plain-server.ts';

export const streamMap = (form: Form): string => `map "$http_upgrade $http_accept" $${form}_stream {
    "~*^websocket |text/event-stream" 1;
}
`;

export const ifStream = (form: Form, statements: string): string => `if ($${form}_stream) { ${statements} }`;

/** A named location gets the method, path and body unchanged. No visitor sees this status. */
export const jumpTo = (name: string): string => `error_page 418 = ${name}; return 418;`;
