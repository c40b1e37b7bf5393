/** A drill as the flags or a drill file give it. Types only. */
import type { Invariant, ScenarioName } from '../history/drill';
import type { Place } from '../history/place';
import type { ConsistencyLevel } from '../history/store';
import type { CallOutline, Exploration } from '../history/traffic';

/** Elixir source. `quoted` is the agent's encoding of its AST, present if it comes from a drill file. */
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
  /** Whether the script shifts a clock. That needs instrumented nodes, which boot more slowly. */
  readonly shiftsClock: boolean;
  /** The nodes that the script names literally, so that they can be validated before the drill runs. */
  readonly mentions: readonly { readonly node: string; readonly line: number }[];
}

/** A drill's settings. Omitted fields take their defaults. */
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
  /** The `alias`, `import`, `require` and `def` forms of the drill file. */
  readonly prelude?: Expression;
  readonly setup?: Expression;
  readonly observe?: Expression;
  readonly write?: Expression;
  readonly put?: Expression;
  readonly get?: Expression;
  readonly consistency?: ConsistencyLevel;
  readonly calls?: readonly Call[];
  /** How many values of `key` the calls are made with, counting from 1. */
  readonly keys?: number;
  /** Set if `--explore` generated the calls. */
  readonly explored?: Exploration;
  /** Outside targets that the fence allows, because `--explore-with` functions accessed them in their trial calls. */
  readonly passes?: readonly string[];
  /** The git ref of the version that is deployed from. */
  readonly from?: string;
  /** The user's reason why unavailability is acceptable. Used by `netsplit verify`. */
  readonly acceptUnavailable?: string;
  /** For a `unique-name` invariant, `expression` is the registered name. */
  readonly invariants?: readonly (Pick<Invariant, 'kind' | 'name'> & { readonly expression: Expression })[];
}
