/** Compiles the drill's expressions on a new node, and records in the history which of the user's functions they call. */
import { type DrillHistory, expressionNames, type Label } from '../../history/drill';
import type { Version } from '../../history/versions';
import type { LabNode } from '../../nodes/node';
import { isUserError } from '../../nodes/vm';
import { listHandlerClauses, prepare, prepareClock } from '../cluster/agent';
import type { DrillSpec } from '../spec';
import { ExpressionError } from '../stage/stage';

export type MutableHistory = { -readonly [Key in keyof DrillHistory]: DrillHistory[Key] };

/** One drill's modules, from the first node of each version. The others load them, which takes much less CPU than compiling. */
export type CompiledDrills = Map<Version | undefined, Promise<string | null>>;

interface PrepareOptions {
  readonly compiled: CompiledDrills;
  readonly names: ReadonlyMap<Label, string>;
  readonly withClock: boolean;
  readonly version: Version | undefined;
}

export async function prepareNode(
  node: LabNode,
  spec: DrillSpec,
  history: MutableHistory,
  { names, withClock, version, compiled }: PrepareOptions,
): Promise<void> {
  if (withClock) history.notes = [...new Set([...history.notes, ...(await node.call(prepareClock, {}))])];
  const { prelude, setup, observe, write, put, get, invariants = [], calls = [] } = spec;
  const program = {
    ...(prelude && { prelude }),
    ...(setup && { setup }),
    ...(observe && { observe }),
    ...(put && get && { put, get }),
    ...(write && { write }),
    ...(spec.script && history.drill.script && !version && { steps: spec.script.expression }),
    invariants,
    traffic: calls.flatMap(({ only, expression }, index) => (only && only !== (version ?? 'new') ? [] : [{ index, expression }])),
    version,
  };
  const labels = new Map([...names].map(([label, name]) => [name, label]));
  const advice = version === 'old' ? `\nThat is in the version at ${spec.from}. The expressions of a deploy must fit both versions.` : '';
  const earlier = compiled.get(version);
  const reply = node.call(prepare, { program: { ...program, compiled: earlier && (await earlier) }, labels });
  // If the first node fails, each of the others compiles, and reports its own error.
  if (!earlier)
    compiled.set(
      version,
      reply.then((first) => first.compiled).catch(() => null),
    );
  const prepared = await reply.catch((error) => Promise.reject(isUserError(error) ? new ExpressionError(error.message + advice) : error));

  if (version) await recordHandlerClauses(node, version, history);

  // Take source locations from the new version, except for calls that only the old one makes.
  const described = history.drill.calls?.map((call, index) => {
    const { target, own } = prepared.calls.find((each) => each.index === index && (version !== 'old' || call.only === 'old')) ?? {};
    return { ...call, ...(target && { target }), ...(own && { own }) };
  });
  history.drill = { ...history.drill, ...(described && { calls: described }) };
  if (version === 'old') return;
  const expressions = expressionNames.flatMap((key) => {
    const [expression, target] = [history.drill.expressions[key], prepared.targets[key]];
    return expression ? [[key, { ...expression, ...(target && { target }), ...(prepared.own.includes(key) && { own: true }) }]] : [];
  });
  history.landmarks = prepared.landmarks;
  history.drill = { ...history.drill, invariants: prepared.invariants, expressions: Object.fromEntries(expressions) };
}

async function recordHandlerClauses(node: LabNode, version: Version, history: MutableHistory): Promise<void> {
  const isKnown = () => history.deploy?.clauses?.some((clause) => clause.version === version);
  const found = isKnown() ? [] : await node.call(listHandlerClauses, {});
  const { deploy } = history;
  if (deploy && !isKnown())
    history.deploy = { ...deploy, clauses: [...(deploy.clauses ?? []), ...found.map((clause) => ({ ...clause, version }))] };
}
