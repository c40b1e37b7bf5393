/** The code on the page of `repo-read-modify-write`, as bodies of a context. */
import assert from 'node:assert/strict';
import { pageOf } from '../../core/lint/pages/index';

const { examples, sections } = pageOf({ id: 'repo-read-modify-write' });
const advice = sections.find(({ title }) => title === 'How to fix it')?.markdown ?? assert.fail('the page has no advice');
const adviceCode = [...advice.matchAll(/^```elixir\n(.*?)^```/gms)].map(([, code]) => code);
const aliases = 'alias Shop.{Payment, Repo, Wallet}, warn: false';

export const lostUpdateMistake = [aliases, examples[0]?.bad].join('\n');

/** The corrected example, and every function of the advice. */
export const lostUpdateRemedies = [aliases, examples[0]?.good, ...adviceCode].join('\n');
