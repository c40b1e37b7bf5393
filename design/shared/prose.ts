/**
 * A template format for texts kept in Markdown. The build turns an imported `.md` file into a `Document`; `Prose` reads its fields.
 *
 * - `**Reads:** text` is a field. A list or a code block may follow the label instead of the text.
 * - `{{name}}` inserts a fact (a variable) or a named text (a field with a lower-case label). As a whole item it can insert a list.
 * - The fields under a heading `If CONDITION` override those above it.
 * - A list item may begin with `*If CONDITION:*`, and the next with `*Otherwise:*`.
 * - A text may contain `{{if CONDITION}}…{{else}}…{{end}}`.
 * - A condition combines fact names with `not`, `and` and `or`, in this order of precedence.
 *
 * `test/unit/design/shared/prose.test.ts` rejects unknown labels and names.
 */

export interface Section {
  readonly title: string;
  readonly line: number;
  readonly fields: Readonly<Record<string, Field>>;
  readonly sections: readonly Section[];
}

export interface Document extends Section {
  /** The Markdown file's path in the repository. */
  readonly file: string;
}

export type Field = readonly [line: number, content: string | readonly Item[], language?: string];

/** A list item. `detail` is its single nested item, if any. */
export type Item = readonly [text: string, detail?: string];

/** The variables that placeholders and conditions can refer to. */
export type TemplateVariables = Readonly<Record<string, string | number | boolean>>;

export const placeholderPattern = /\{\{([a-z][\w -]*)\}\}/;
export const conditionalItemPattern = /^\*(?:If ([\w -]+)|Otherwise):\* /;
export const conditionOf = ({ title }: Pick<Section, 'title'>): string | undefined => /^If ([\w -]+)$/.exec(title)?.[1];
export const isNamedTextLabel = (label: string): boolean => /^[a-z]/.test(label);

/** Renders a section's fields for the given facts. A missing or malformed field throws an error with its file and line. */
export class Prose<Label extends string> {
  /** The fields of the sections whose conditions hold, in reverse document order so that later ones win. */
  private readonly applying: Section['fields'][] = [];

  /** `shared` holds the named texts that several documents use. */
  constructor(
    private readonly document: Document,
    private readonly shared: Document,
    private readonly facts: TemplateVariables,
    private readonly section: Section = document,
  ) {
    this.collect(section);
  }

  /** Whether the field is present. The value `none` removes a field that an outer section defines. */
  has(label: Label): boolean {
    return (this.find(label)?.[1] ?? 'none') !== 'none';
  }

  text(label: Label): string {
    return this.textOf(label);
  }

  /** Returns the language of a code block field. */
  language(label: Label): string | undefined {
    return this.field(label)[2];
  }

  /** Reads a field that must be one of `values`. Pass `text` to validate only a part of the field. */
  choice<Value extends string>(label: Label, values: readonly Value[], text = this.text(label)): Value {
    return values.find((value) => value === text) ?? this.fail(label, `has “${text}” for one of: ${values.join(', ')}`);
  }

  list(label: Label): readonly string[] {
    return this.items(label).map(([text, detail]) => (detail === undefined ? text : this.fail(label, 'takes no nested items')));
  }

  /** Reads a list in which every item has one nested item. */
  pairs(label: Label): readonly (readonly [string, string])[] {
    return this.items(label).map(([text, detail]) => [text, detail ?? this.fail(label, 'needs a nested item in each item')]);
  }

  fail(label: string, problem: string): never {
    throw new Error(`${this.document.file}:${this.find(label)?.[0] ?? this.section.line}: \`**${label}:**\` ${problem}.`);
  }

  private field(label: string): Field {
    const named = () => (isNamedTextLabel(label) ? (this.document.fields[label] ?? this.shared.fields[label]) : undefined);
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
      const [prefix = '', condition] = conditionalItemPattern.exec(written) ?? [];
      applies = condition === undefined ? prefix === '' || !applies : this.holds(condition);
      if (!applies) return [];
      const text = written.slice(prefix.length);
      if (detail !== undefined) return [[this.fill(text), this.fill(detail)]];
      const [whole, name = ''] = placeholderPattern.exec(text) ?? [];
      return whole === text && !(name in this.facts) ? this.items(name) : [[this.fill(text)]];
    });
  }

  private fill(text: string): string {
    const open: boolean[] = [];
    let filled = '';
    for (const [index, piece] of splitAtPlaceholders(text).entries()) {
      if (index % 2 === 0) filled += open.includes(false) ? '' : piece;
      else if (piece.startsWith('if ')) open.push(this.holds(piece.slice(3)));
      else if (piece === 'else') open.push(!open.pop());
      else if (piece === 'end') open.pop();
      else if (!open.includes(false)) filled += this.facts[piece] ?? this.textOf(piece);
    }
    return filled;
  }

  private holds(condition: string): boolean {
    return parseCondition(condition).some((terms) => terms.every(([name, wanted]) => (this.facts[name] === true) === wanted));
  }

  private collect({ fields, sections }: Section): void {
    this.applying.unshift(fields);
    for (const section of sections) if (this.holds(cachedConditionOfTitle(section.title))) this.collect(section);
  }

  private find(label: string): Field | undefined {
    return this.applying.find((fields) => fields[label])?.[label];
  }
}

/** Memoizes a parser. Each decision reads every option's guarantee, so the same texts are parsed often. */
function memoize<Parts>(parse: (text: string) => Parts): (text: string) => Parts {
  const known = new Map<string, Parts>();
  return (text) => known.get(text) ?? (known.set(text, parse(text)).get(text) as Parts);
}

const splitAtPlaceholders = memoize((text) => text.split(placeholderPattern));
/** Returns the condition of an `If …` heading. Other headings get the empty condition, which is always false. */
const cachedConditionOfTitle = memoize((title) => conditionOf({ title }) ?? '');
const parseCondition = memoize((condition) =>
  condition
    .split(' or ')
    .map((terms) => terms.split(' and ').map((term) => [term.replace(/^not /, ''), !term.startsWith('not ')] as const)),
);
