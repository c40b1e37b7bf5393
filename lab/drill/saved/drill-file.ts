/** Converts a drill given on the command line into a `.drill.exs` file. */

import { drillVersionLine, elixirString, fileStemOf } from '../../../core/text/elixir';
import { formatClauseLines } from '../../source';
import type { DrillSpec } from '../spec';

const callsHelpComment = [
  '  # Each call is made for each `key`: a `start` once, a `change` again after each fault with the',
  '  # next `i`, and a `read` throughout. `started` is what the last `start` above returned.',
];

export function drillFileOf(spec: DrillSpec): { name: string; text: string } {
  const { nodes, split, scenarios, repeat, settleMs, consoleName, setup, write, observe, invariants = [], calls = [], keys, from } = spec;
  const settings = [
    ...(from ? [`  from ${elixirString(from)}`] : []),
    ...(nodes ? [`  nodes ${nodes}`] : []),
    ...(spec.nodeNames ? [`  node_names [${spec.nodeNames.slice(0, nodes).map(elixirString).join(', ')}]`] : []),
    ...(split ? [`  split [${split.join(', ')}]`] : []),
    ...(scenarios ? [`  scenarios [${scenarios.map((name) => `:${name.replaceAll('-', '_')}`).join(', ')}]`] : []),
    ...(repeat ? [`  repeat ${repeat}`] : []),
    ...(settleMs ? [`  settle "${settleMs % 1000 === 0 ? `${settleMs / 1000}s` : `${settleMs}ms`}"`] : []),
    ...(consoleName ? [`  console_name ${elixirString(consoleName)}`] : []),
  ];
  const hasRemoval = calls.some(({ role }) => role === 'remove');
  const lines = [
    ...settings,
    ...formatClauseLines('setup', setup?.text),
    ...formatClauseLines('write', write?.text),
    ...formatClauseLines('observe', observe?.text),
    ...formatClauseLines('put', spec.put?.text),
    ...formatClauseLines('get', spec.get?.text),
    ...(spec.consistency ? [`  consistency :${spec.consistency}`] : []),
    ...invariants.flatMap(({ kind, name, expression }) =>
      formatClauseLines(kind.replaceAll('-', '_'), expression.text, kind === 'unique-name' ? undefined : name),
    ),
    ...(calls.length > 0
      ? [
          ...callsHelpComment,
          ...(hasRemoval ? ['  # A `remove` comes last, for a key of its own.'] : []),
          ...(keys ? [`  keys ${keys}`] : []),
        ]
      : []),
    ...calls.map(({ role, expression, only }) => `  ${role} ${expression.text}${only ? `, only: :${only}` : ''}`),
  ];
  const { subject, title } = subjectAndTitleOf(spec);
  const body = lines.map((line) => `${line}\n`).join('');
  return {
    name: `${fileStemOf(subject) || 'cluster'}.drill.exs`,
    text: `${drillVersionLine}\n\ndrill ${elixirString(title)} do\n${body}end\n`,
  };
}

/** Derives the file name's subject and the title from the drill's main check and the first function that it calls. */
function subjectAndTitleOf({ invariants = [], write, observe, setup, calls = [], from, get, consistency }: DrillSpec): {
  subject: string;
  title: string;
} {
  if (from) return { subject: 'deploy', title: `the deploy from ${from} breaks nothing` };
  if (calls.length > 0) return { subject: 'explored', title: 'the calls keep working, and their state survives' };
  const text = (get ?? invariants[0]?.expression ?? write ?? observe ?? setup)?.text ?? '';
  const call = text.split(/[^\w.?!]+/).find((word) => /^[A-Z]\w*\./.test(word) && /\.[a-z_]\w*[?!]?$/.test(word));
  const subject = call ?? 'cluster';
  if (get) return { subject, title: `${call ?? 'the store'} is ${consistency === 'linearizable' ? consistency : 'eventually consistent'}` };
  if (invariants[0]?.kind === 'eventually') return { subject, title: `${call ?? 'the condition'} holds after each fault` };
  if (invariants[0]?.kind === 'always') return { subject, title: `${call ?? 'the condition'} always holds` };
  if (invariants.length > 0) return { subject, title: `${call ?? 'the condition'} holds on at most one node` };
  if (write) return { subject, title: `${call ?? 'the cluster'} loses no acknowledged write` };
  return { subject, title: observe && call ? `the result of ${call} survives` : 'the cluster recovers' };
}
