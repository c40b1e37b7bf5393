/**
 * Parses suppression comments, which follow Credo's syntax: `# netsplit:disable-for-next-line RULE[, RULE] -- reason`. The other forms are
 * `disable-for-this-line`, `disable-for-this-file`, and `disable-for-lines:N` for the comment's line and the N lines after it.
 */
import type { Comment, FileFacts } from '../elixir/facts';
import { nearest } from '../text/nearest';
import { lineAt, lineStarts, type Range } from '../text/positions';
import type { SuppressionError } from './rule';

export interface Directive {
  /** The range of the whole comment. */
  readonly range: Range;
  /** Empty if the directive is malformed. */
  readonly rules: readonly NamedRule[];
  readonly reason?: string;
  readonly error?: SuppressionError;
  /** Whether the directive applies to a finding that starts at `offset`. A valid directive always covers its own comment. */
  covers(offset: number): boolean;
}

export interface NamedRule {
  readonly id: string;
  readonly range: Range;
}

const directiveNames = ['disable-for-next-line', 'disable-for-this-line', 'disable-for-this-file', 'disable-for-lines:N'];

/** Returns the file's directives in source order. */
export function parseDirectives(file: Pick<FileFacts, 'text' | 'comments'>): readonly Directive[] {
  const directives = file.comments.filter((comment) => directivePattern.test(comment.text)).map(withoutTrailingBlanks);
  if (directives.length === 0) return [];
  const starts = lineStarts(file.text);
  const isCode = codeLinePredicate(file, starts);
  return directives.map((comment) => parseDirective(comment, starts, isCode));
}

/** Matches a directive in a `#` comment, or in a `%%` comment as used in `vm.args`. */
const directivePattern = /^((?:#+|%%+)\s*netsplit:)([a-z]\S*)(.*)/s;

function withoutTrailingBlanks({ text, range }: Comment): Comment {
  const trimmed = text.trimEnd();
  return { text: trimmed, range: { start: range.start, end: range.start + trimmed.length } };
}

function parseDirective(comment: Comment, starts: readonly number[], isCode: (line: number) => boolean): Directive {
  const [, prefix = '', instruction = '', rest = ''] = directivePattern.exec(comment.text) ?? [];
  const at = comment.range.start + prefix.length;
  const lines = coveredLinesOf(instruction, lineAt(starts, comment.range.start), starts.length - 1, isCode);
  if (!lines) return malformedDirective(comment, unknownInstruction(instruction, at));

  const separator = /(?:^|\s)--(?:\s|$)/.exec(rest);
  const reason = separator ? rest.slice(separator.index + separator[0].length).trim() : '';
  const rules = namedRules(separator ? rest.slice(0, separator.index) : rest, at + instruction.length);
  const wrong = rules.find((rule) => !/^[a-z0-9-]+$/.test(rule.id));
  if (rules.length === 0) {
    return malformedDirective(comment, {
      message: `This suppression names no rule and has no effect. Name the rule to turn off: \`${instruction} RULE -- reason\`.`,
      range: comment.range,
    });
  }
  if (wrong) {
    const message = `\`${wrong.id}\` is not a rule id. Separate rules with commas, and put the reason after \`--\`.`;
    return malformedDirective(comment, { message, range: wrong.range });
  }
  return {
    range: comment.range,
    rules,
    ...(reason && { reason }),
    covers(offset) {
      const line = lineAt(starts, offset);
      return (lines.first <= line && line <= lines.last) || (comment.range.start <= offset && offset < comment.range.end);
    },
  };
}

function malformedDirective(comment: Comment, error: SuppressionError): Directive {
  return { range: comment.range, rules: [], error, covers: () => false };
}

/** Returns the first and last line (0-based) that an instruction covers, or undefined if the instruction is unknown. */
function coveredLinesOf(
  instruction: string,
  line: number,
  lastLine: number,
  isCode: (line: number) => boolean,
): { readonly first: number; readonly last: number } | undefined {
  switch (instruction) {
    case 'disable-for-this-line':
      return { first: line, last: line };
    case 'disable-for-this-file':
      return { first: 0, last: lastLine };
    case 'disable-for-next-line': {
      let next = line + 1;
      while (next < lastLine && !isCode(next)) next++;
      return { first: next, last: next };
    }
  }
  const count = /^disable-for-lines:0*([1-9]\d*)$/.exec(instruction)?.[1];
  return count === undefined ? undefined : { first: line, last: line + Number(count) };
}

function unknownInstruction(instruction: string, at: number): SuppressionError {
  const range = { start: at, end: at + instruction.length };
  if (/^disable-for-lines(:|$)/.test(instruction)) {
    return { message: '`disable-for-lines` needs the number of lines that follow: `disable-for-lines:3`.', range };
  }
  const meant = nearest(instruction, directiveNames.slice(0, 3));
  const known = directiveNames.map((name) => `\`${name}\``).join(', ');
  return meant
    ? { message: `Unknown directive \`${instruction}\`. Did you mean \`${meant}\`?`, range, instead: meant }
    : { message: `Unknown directive \`${instruction}\`. Expected one of ${known}.`, range };
}

/** The entries of a comma-separated list with their places; empty entries are left out. */
function namedRules(list: string, offset: number): readonly NamedRule[] {
  return [...list.matchAll(/[^,]+/g)].flatMap((match) => {
    const id = match[0].trim();
    const start = offset + match.index + match[0].indexOf(id);
    return id === '' ? [] : [{ id, range: { start, end: start + id.length } }];
  });
}

/** Returns a predicate for whether a line has code, rather than only whitespace or a comment. */
function codeLinePredicate(file: Pick<FileFacts, 'text' | 'comments'>, starts: readonly number[]): (line: number) => boolean {
  const commentStarts = new Set(file.comments.map((comment) => comment.range.start));
  return (line) => {
    const start = starts[line] ?? file.text.length;
    const indentation = /^\s*/.exec(file.text.slice(start, starts[line + 1]))?.[0].length ?? 0;
    const first = start + indentation;
    return first < (starts[line + 1] ?? file.text.length) && !commentStarts.has(first);
  };
}
