/** A drill as the flags or a drill file give it. Types only. */
import type { Invariant, ScenarioName } from '../history/drill';
import type { Place } from '../history/place';
import type { CallOutline, Exploration } from '../history/traffic';

/** Elixir source. `quoted` is its syntax tree as the agent encoded it, where it comes from a file. */
export interface Expression {
  readonly text: string;
  readonly quoted?: string;
  readonly place?: Place;
}

export interface Call extends Pick<CallOutline, 'role' | 'only'> {
  readonly expression: Expression;
}

/** The `steps` of a drill file. */
export interface Script {
  readonly expression: Required<Expression>;
  readonly timeoutMs?: number;
  /** Its nodes then need a clock that can be stepped, which makes their boot slower. */
  readonly shiftsClock: boolean;
  /** The nodes that its steps name literally. */
  readonly mentions: readonly { readonly node: string; readonly line: number }[];
}

/** What is absent has a default. */
export interface DrillSpec {
  readonly name?: string;
  readonly place?: Place;
  readonly nodes?: number;
  /** The Erlang names of the first nodes. */
  readonly nodeNames?: readonly string[];
  readonly script?: Script;
  readonly split?: readonly number[];
  readonly scenarios?: readonly ScenarioName[];
  readonly repeat?: number;
  readonly settleMs?: number;
  /** `NAME` or `NAME@HOST`. */
  readonly consoleName?: string;
  /** The `alias`, `import`, `require` and `def` of its file. */
  readonly prelude?: Expression;
  readonly setup?: Expression;
  readonly observe?: Expression;
  readonly write?: Expression;
  readonly calls?: readonly Call[];
  /** For how many values of `key` the calls are made. */
  readonly keys?: number;
  /** Where the calls come from, if not from the user. */
  readonly explored?: Exploration;
  /** What the functions of `--explore-with` reached in the rehearsal, which the fence lets through. */
  readonly passes?: readonly string[];
  /** The git ref of the version that is deployed from. */
  readonly from?: string;
  /** Why a loss of availability is meant, for `netsplit verify`. */
  readonly acceptUnavailable?: string;
  /** A `unique-name` has the name as its expression. */
  readonly invariants?: readonly (Pick<Invariant, 'kind' | 'name'> & { readonly expression: Expression })[];
}
