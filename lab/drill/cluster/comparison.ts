/** Diffs the observed values element by element. Values can be large, so the history stores only a sample of the relevant elements. */
import { createHash } from 'node:crypto';
import { multisetDifference } from '../../../core/text/collections';
import { truncateLine } from '../../../core/text/words';
import type { ElementSample, Label, Look, ObservedValue } from '../../history/drill';
import type { AgentLook } from './agent';

const maxShownElements = 10;
const maxElementLength = 120;

interface ObservedElements {
  readonly elements: readonly string[];
  readonly nodes: ObservedValue['nodes'];
}

export class ObservationDiffer {
  /** The digest of the value after the setup. */
  expected: string | undefined;
  /** The elements of the expected value and of the most recently observed values, keyed by each value's digest. */
  #values = new Map<string, ObservedElements>();

  /** `hide` masks secrets. It runs before truncation, which could remove the prefix that identifies a secret. */
  constructor(
    private readonly names: ReadonlyMap<Label, string>,
    private readonly hide: (text: string) => string,
  ) {}

  /** The digests of the values whose elements a node need not send. */
  get known(): readonly string[] {
    return [...this.#values.keys()];
  }

  /**
   * Takes all nodes' replies to one look, and replaces each element list with its differences from the other nodes and the expected value.
   */
  compare(looks: readonly (AgentLook | undefined)[]): readonly (Look | undefined)[] {
    const values = new Map<string, ObservedElements>();
    for (const observed of looks.map((look) => look?.observed)) {
      if (!observed || !('digest' in observed) || values.has(observed.digest)) continue;
      const { digest, elements = [] } = observed;
      values.set(digest, this.#values.get(digest) ?? { elements, nodes: this.#nodesIn(elements) });
    }
    if (values.size === 0) return looks;
    const expected = this.#values.get(this.expected ?? '');
    this.#values = new Map(expected && this.expected ? [...values, [this.expected, expected]] : values);

    const lists = [...values.values()].map(({ elements }) => elements);
    const shared = lists.reduce((common, list) => multisetDifference(common, multisetDifference(common, list)));
    return looks.map((look) => {
      if (!look?.observed || !('digest' in look.observed)) return look;
      const { text, digest } = look.observed;
      const { elements = [], nodes } = values.get(digest) ?? {};
      const others = lists.flatMap((list) => (list === elements ? [] : multisetDifference(list, shared).slice(0, maxShownElements)));
      const unshared = values.size > 1 && { unshared: this.#shown(multisetDifference(elements, shared), others) };
      const change = expected && digest !== this.expected && this.#change(expected.elements, elements);
      return { ...look, observed: { text, digest, ...unshared, ...change, ...(nodes && { nodes }) } };
    });
  }

  #change(before: readonly string[], now: readonly string[]): Pick<ObservedValue, 'lost' | 'added' | 'differsOnlyInNodes'> {
    const [lost, added] = [multisetDifference(before, now), multisetDifference(now, before)];
    const withoutNodes = (element: string) => [...this.names.values()].reduce((text, name) => text.replaceAll(name, '\0'), element);
    const differsOnlyInNodes =
      lost.length > 0 && lost.length === added.length && multisetDifference(lost.map(withoutNodes), added.map(withoutNodes)).length === 0;
    return { lost: this.#shown(lost, added), added: this.#shown(added, lost), ...(differsOnlyInNodes && { differsOnlyInNodes }) };
  }

  #shown(elements: readonly string[], others: readonly string[]): ElementSample {
    const rivals = others.slice(0, 10 * maxShownElements).map(this.hide);
    return {
      count: elements.length,
      some: elements.slice(0, maxShownElements).map((element) => shortenAroundDifference(this.hide(element), rivals)),
    };
  }

  #nodesIn(elements: readonly string[]): ObservedValue['nodes'] {
    const candidates = elements.filter((element) => element.includes('@'));
    const named = [...this.names].flatMap(([label, name]) => {
      const word = new RegExp(`(?<![\\w-])${name.replaceAll('.', '\\.')}(?![\\w-]|\\.\\w)`);
      const own = candidates.filter((element) => word.test(element)).sort();
      const digest = createHash('sha256').update(own.join('\n')).digest('hex').slice(0, 16);
      return own.length > 0
        ? [[label, { text: truncateLine(own.slice(0, maxShownElements).map(this.hide).join(', '), 300), digest }] as const]
        : [];
    });
    return named.length > 0 ? Object.fromEntries(named) : undefined;
  }
}

/** Shortens a long element to its start plus the part where it first differs from the most similar of `others`. */
function shortenAroundDifference(element: string, others: readonly string[]): string {
  const sharedWith = (other: string) => {
    let length = 0;
    while (length < element.length && element[length] === other[length]) length++;
    return length;
  };
  const from = Math.max(0, ...others.filter((other) => other !== element).map(sharedWith)) - maxElementLength / 4;
  if (element.length <= maxElementLength || from < maxElementLength / 2) return truncateLine(element, maxElementLength);
  return `${element.slice(0, maxElementLength / 3)} … ${truncateLine(element.slice(from), (2 * maxElementLength) / 3)}`;
}
