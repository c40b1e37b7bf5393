/** Finds what is open at the end of unfinished Elixir. The parser cannot tell: code that is being typed has no syntax tree yet. */

interface Block {
  /** `do`, `fn`, a bracket or `#{`. Empty for the file itself. */
  readonly opener: string;
  readonly offset: number;
  /** The indentation of the block's `end`. */
  readonly indentation: string;
  /** The indentation of the line on which the block's latest expression starts. */
  expression: string;
  /** The string that goes on after an interpolation. */
  readonly within?: Literal;
}

interface Literal {
  readonly closer: string;
  readonly interpolates: boolean;
}

export interface TypingContext {
  readonly block: Pick<Block, 'opener' | 'offset' | 'indentation'>;
  /** Whether the text ends in a string, a sigil or a comment. */
  readonly isText: boolean;
  /** Whether the last line goes on with an expression of the line before. */
  readonly continues: boolean;
  /** The last token that is not a comment. */
  readonly last: string;
}

/** A comment, a character, the start of a string or sigil, a word with what makes it an atom, a key or a field, or an operator. */
const codeToken =
  /#.*|\?\\?.|(?<sigil>~(?:[a-z]|[A-Z][A-Z\d]*))(?<delimiter>"""|'''|["'/|([{<])|(?<quote>"""|'''|["'])|[:.@]?[\p{L}\d_]+[?!]?(?::(?!:))?|->|<-|<>|&&|\|\||[=!<>]=+|\S|\n/gu;
const closers: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '<': '>', '#{': '}', do: 'end', fn: 'end' };
const needsOperand = /^(?:[,+*/-]|<-|<>|&&|\|\||[=!<>]=+|and|or|in|when)$/;
const startsBlock = /^(?:case|cond|for|if|quote|receive|try|unless|with)$/;

export const indentationOf = (line: string): string => /^[ \t]*/.exec(line)?.[0] ?? '';

export function contextAfter(text: string): TypingContext {
  const outer: Block[] = [];
  let block: Block = { opener: '', offset: -1, indentation: '', expression: '' };
  let literal: Literal | undefined;
  let [last, previous, indentation, continues] = ['', '\n', '', false];

  function open(opened: Omit<Block, 'expression'>): void {
    outer.push(block);
    block = { ...opened, expression: indentation };
  }

  /** Reads one character, escape or delimiter of a literal, and returns its length. */
  function readLiteral(within: Literal, offset: number): number {
    const interpolates = within.interpolates && text.startsWith('#{', offset);
    if (!interpolates && !text.startsWith(within.closer, offset)) return text[offset] === '\\' ? 2 : 1;
    literal = undefined;
    if (interpolates) open({ opener: '#{', offset, indentation, within });
    return interpolates ? 2 : within.closer.length;
  }

  function readCode({ 0: token, index: offset, groups = {} }: RegExpExecArray): void {
    if (previous === '\n') {
      indentation = text.slice(text.lastIndexOf('\n', offset) + 1, offset);
      continues = token === 'when' || (needsOperand.test(last) && !startsBlock.test(token));
      if (!continues) block.expression = indentation;
    }
    const { sigil = '', quote, delimiter = quote } = groups;
    if (delimiter) literal = { closer: closers[delimiter] ?? delimiter, interpolates: !/[A-Z]/.test(sigil) };
    else if (/^(?:do|fn|[([{])$/.test(token)) open({ opener: token, offset, indentation: token === 'do' ? block.expression : indentation });
    else if (token === closers[block.opener]) {
      literal = block.within;
      block = outer.pop() ?? block;
    }
    last = token;
  }

  for (let at = 0; at < text.length; ) {
    if (literal) {
      at += readLiteral(literal, at);
      continue;
    }
    codeToken.lastIndex = at;
    const match = codeToken.exec(text);
    if (!match) break;
    at = codeToken.lastIndex;
    if (!/^[#\n]/.test(match[0])) readCode(match);
    previous = match[0];
  }
  return { block, isText: literal !== undefined || previous.startsWith('#'), continues, last };
}
