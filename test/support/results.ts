/** Results for hand-written histories, with the classes that the agent gives them. */
import type { Answer, Term } from '../../lab/history/race';
import type { ResultClass } from '../../lab/history/result';
import { tagOf } from '../../lab/oracles/race/outcome';

const classesByPrefix: readonly (readonly [string, ResultClass])[] = [
  ['{:ok, false}', { kind: 'no', wrapped: true }],
  ['{:error, :no_quorum}', { kind: 'error', cause: 'unavailable' }],
  ['{:ok', { kind: 'ok' }],
  [':ok', { kind: 'ok' }],
  ['true', { kind: 'ok' }],
  ['false', { kind: 'no' }],
  ['nil', { kind: 'nothing' }],
  ['{:error', { kind: 'error' }],
  [':error', { kind: 'error' }],
  [':', { kind: 'tag' }],
];

export const classFor = (printed: string): ResultClass =>
  classesByPrefix.find(([prefix]) => printed.startsWith(prefix))?.[1] ?? { kind: 'value' };

export const returned = (value: Term): Answer => ({ value, class: classFor(tagOf(value) ?? '') });

export const returnedError = (reason: string): Answer => ({
  value: { tuple: [{ atom: ':error' }, { atom: `:${reason}` }] },
  class: { kind: 'error', ...(reason === 'not_found' && { cause: 'missing' }) },
});
