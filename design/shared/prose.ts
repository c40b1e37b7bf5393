/**
 * Words that are kept in Markdown. The build turns an imported `.md` file into a `Document`, and `Prose` reads its fields.
 *
 * - `**Reads:** text` is a field. A list or a block of code may follow the label instead of the text.
 * - `{{name}}` is a fact, or a named text: a field whose label begins in lower case. As a whole item it may stand for a list.
 * - The fields below a heading `If CONDITION` replace those above it. An item may begin with `*If CONDITION:*` and the next with
 *   `*Otherwise:*`. A text may have `{{if CONDITION}}…{{else}}…{{end}}`.
 * - A condition is names of facts with `not`, `and` and `or`, which bind in this order.
 *
 * `test/unit/prose.test.ts` refuses a label or a name that is not known.
 */

export interface Section {
  readonly title: string;
  readonly line: number;
  readonly fields: Readonly<Record<string, Field>>;
  readonly sections: readonly Section[];
}

export interface Document extends Section {
  /** Its path in the repository. */
  readonly file: string;
}

export type Field = readonly [line: number, content: string | readonly Item[], language?: string];

/** `detail` is the one item that is nested in it. */
export type Item = readonly [text: string, detail?: string];

/** What placeholders and conditions may name. */
export type Facts = Readonly<Record<string, string | number | boolean>>;

export const tag = /\{\{([a-z][\w -]*)\}\}/;
export const itemPrefix = /^\*(?:If ([\w -]+)|Otherwise):\* /;
export const conditionOf = ({ title }: Pick<Section, 'title'>): string | undefined => /^If ([\w -]+)$/.exec(title)?.[1];
export const isName = (label: string): boolean => /^[a-z]/.test(label);

/** The fields of a section that apply. One that is missing or has the wrong form throws, with its file and line. */
export class Prose<Label extends string> {
  /** The fields of the sections that apply, the last first. */
  private readonly applying: Section['fields'][] = [];

  /** `shared` has the named texts of several documents. */
  constructor(
    private readonly document: Document,
    private readonly shared: Document,
    private readonly facts: Facts,
    private readonly section: Section = document,
  ) {
    this.collect(section);
  }

  /** A field that says `none` takes away the one that it replaces. */
  has(label: Label): boolean {
    return (this.find(label)?.[1] ?? 'none') !== 'none';
  }

  text(label: Label): string {
    return this.textOf(label);
  }

  /** That of a block of code. */
  language(label: Label): string | undefined {
    return this.field(label)[2];
  }

  /** `text` is a part of the field, where that has several. */
  choice<Value extends string>(label: Label, values: readonly Value[], text = this.text(label)): Value {
    return values.find((value) => value === text) ?? this.fail(label, `has “${text}” for one of: ${values.join(', ')}`);
  }

  list(label: Label): readonly string[] {
    return this.items(label).map(([text, detail]) => (detail === undefined ? text : this.fail(label, 'takes no nested items')));
  }

  /** Each item with the one that is nested in it. */
  pairs(label: Label): readonly (readonly [string, string])[] {
    return this.items(label).map(([text, detail]) => [text, detail ?? this.fail(label, 'needs a nested item in each item')]);
  }

  fail(label: string, problem: string): never {
    throw new Error(`${this.document.file}:${this.find(label)?.[0] ?? this.section.line}: \`**${label}:**\` ${problem}.`);
  }

  private field(label: string): Field {
    const named = () => (isName(label) ? (this.document.fields[label] ?? this.shared.fields[label]) : undefined);
    return this.find(label) ?? named() ?? this.fail(label, 'is missing');
  }

  private textOf(label: string): string {
    const [, content] = this.field(label);
    return typeof content === 'string' ? this.fill(content) : this.fail(label, 'is a text, not a list');
  }

  private items(label: string): readonly Item[] {
    const [, content] = this.field(label);
    const items: readonly Item[] = typeof content !== 'string' ? content : content === 'none' ? [] : [[content]];
    let applies = true;
    return items.flatMap(([written, detail]): readonly Item[] => {
      const [prefix = '', condition] = itemPrefix.exec(written) ?? [];
      applies = condition === undefined ? prefix === '' || !applies : this.holds(condition);
      if (!applies) return [];
      const text = written.slice(prefix.length);
      if (detail !== undefined) return [[this.fill(text), this.fill(detail)]];
      const [whole, name = ''] = tag.exec(text) ?? [];
      return whole === text && !(name in this.facts) ? this.items(name) : [[this.fill(text)]];
    });
  }

  private fill(text: string): string {
    const open: boolean[] = [];
    let filled = '';
    for (const [index, piece] of piecesOf(text).entries()) {
      if (index % 2 === 0) filled += open.includes(false) ? '' : piece;
      else if (piece.startsWith('if ')) open.push(this.holds(piece.slice(3)));
      else if (piece === 'else') open.push(!open.pop());
      else if (piece === 'end') open.pop();
      else if (!open.includes(false)) filled += this.facts[piece] ?? this.textOf(piece);
    }
    return filled;
  }

  private holds(condition: string): boolean {
    return termsOf(condition).some((terms) => terms.every(([name, wanted]) => (this.facts[name] === true) === wanted));
  }

  private collect({ fields, sections }: Section): void {
    this.applying.unshift(fields);
    for (const section of sections) if (this.holds(conditionIn(section.title))) this.collect(section);
  }

  private find(label: string): Field | undefined {
    return this.applying.find((fields) => fields[label])?.[label];
  }
}

/** A decision reads the guarantee of every option, so each text is taken apart only once. */
function remembered<Parts>(parse: (text: string) => Parts): (text: string) => Parts {
  const known = new Map<string, Parts>();
  return (text) => known.get(text) ?? (known.set(text, parse(text)).get(text) as Parts);
}

const piecesOf = remembered((text) => text.split(tag));
/** Empty, which never holds, for another title. */
const conditionIn = remembered((title) => conditionOf({ title }) ?? '');
const termsOf = remembered((condition) =>
  condition
    .split(' or ')
    .map((terms) => terms.split(' and ').map((term) => [term.replace(/^not /, ''), !term.startsWith('not ')] as const)),
);
