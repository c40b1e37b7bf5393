/** Writes the drill of a command line as a `.drill.exs` file. */

import { elixirString, fileStemOf } from '../../core/text/elixir';
import { clause } from '../source';
import type { DrillSpec } from './spec';

const drillFileVersion = 1;

export function drillFileOf(spec: DrillSpec): { name: string; text: string } {
  const { nodes, split, scenarios, repeat, settleMs, consoleName, setup, write, observe, invariants = [] } = spec;
  const settings = [
    ...(nodes ? [`  nodes ${nodes}`] : []),
    ...(split ? [`  split [${split.join(', ')}]`] : []),
    ...(scenarios ? [`  scenarios [${scenarios.map((name) => `:${name.replaceAll('-', '_')}`).join(', ')}]`] : []),
    ...(repeat ? [`  repeat ${repeat}`] : []),
    ...(settleMs ? [`  settle "${settleMs % 1000 === 0 ? `${settleMs / 1000}s` : `${settleMs}ms`}"`] : []),
    ...(consoleName ? [`  console_name ${elixirString(consoleName)}`] : []),
  ];
  const lines = [
    ...settings,
    ...clause('setup', setup?.text),
    ...clause('write', write?.text),
    ...clause('observe', observe?.text),
    ...invariants.flatMap(({ kind, name, expression }) =>
      clause(kind.replaceAll('-', '_'), expression.text, kind === 'unique-name' ? undefined : name),
    ),
  ];
  const { subject, title } = purposeOf(spec);
  const body = lines.map((line) => `${line}\n`).join('');
  return {
    name: `${fileStemOf(subject) || 'cluster'}.drill.exs`,
    text: `version ${drillFileVersion}\n\ndrill ${elixirString(title)} do\n${body}end\n`,
  };
}

/** A drill is named after what it checks, and the first function that this calls. */
function purposeOf({ invariants = [], write, observe, setup }: DrillSpec): { subject: string; title: string } {
  const text = (invariants[0]?.expression ?? write ?? observe ?? setup)?.text ?? '';
  const call = text.split(/[^\w.?!]+/).find((word) => /^[A-Z]\w*\./.test(word) && /\.[a-z_]\w*[?!]?$/.test(word));
  const subject = call ?? 'cluster';
  if (invariants[0]?.kind === 'eventually') return { subject, title: `${call ?? 'the condition'} holds after each fault` };
  if (invariants.length > 0) return { subject, title: `${call ?? 'the condition'} holds on at most one node` };
  if (write) return { subject, title: `${call ?? 'the cluster'} loses no acknowledged write` };
  return { subject, title: observe && call ? `the result of ${call} survives` : 'the cluster recovers' };
}
