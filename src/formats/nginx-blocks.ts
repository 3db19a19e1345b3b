/** Reads the blocks of the admin's own nginx configuration: the content of each, and where it begins. */

export interface Statement {
  /** Without quotes, as nginx reads them. */
  readonly words: readonly string[];
  /** From 1. */
  readonly line: number;
}

export interface Block extends Statement {
  /** Its direct content, with other blocks. */
  readonly statements: readonly (Statement | Block)[];
  /** The position after its opening brace. */
  readonly start: number;
  /** The position of its closing brace. Absent if it is missing. */
  end?: number;
}

export const isBlock = (statement: Statement): statement is Block => 'statements' in statement;

/** Also reads text with mistakes, as far as possible. nginx itself reports them. */
export const readBlocks = (text: string): readonly (Statement | Block)[] => {
  const top: (Statement | Block)[] = [];
  const open: { readonly statements: (Statement | Block)[]; readonly block?: Block }[] = [{ statements: top }];
  let words: string[] = [];
  let [line, at, begins] = [1, 0, 1];
  const end = (): Statement => {
    const statement = { words, line: begins };
    words = [];
    return statement;
  };
  for (const { 0: written, index } of text.matchAll(token)) {
    line += linesIn(text, at, index);
    at = index;
    const level = open.at(-1)?.statements ?? top;
    if (written.startsWith('#')) continue;
    if (written === ';') {
      if (words.length > 0) level.push(end());
    } else if (written === '{') {
      const statements: (Statement | Block)[] = [];
      const block: Block = { ...end(), statements, start: index + 1 };
      level.push(block);
      open.push({ statements, block });
    } else if (written === '}') {
      const closed = open.length > 1 ? open.pop()?.block : undefined;
      if (closed !== undefined) closed.end = index;
      end();
    } else {
      if (words.length === 0) begins = line;
      words.push(/^["']/.test(written) ? written.slice(1, -1) : written);
    }
  }
  return top;
};

/** ngx_conf_file.c, ngx_conf_read_token: comments and quotes begin only at the start of a word. `${name}` does not open a block. */
const token = /#[^\n]*|"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|[;{}]|(?:\\[\s\S]|\$\{[^\s{}]*\}|[^\s;{}\\])+/g;

const linesIn = (text: string, from: number, to: number): number => {
  let count = 0;
  for (let at = text.indexOf('\n', from); at !== -1 && at < to; at = text.indexOf('\n', at + 1)) count += 1;
  return count;
};

/** Returns every block with that name, at any depth. */
export const blocksNamed = (name: string, statements: readonly (Statement | Block)[]): readonly Block[] =>
  statements.flatMap((each) =>
    isBlock(each) ? [...(each.words[0] === name ? [each] : []), ...blocksNamed(name, each.statements)] : [],
  );
