/** The assertion oracle of `drill --from-tests`: a test that passes on one node must pass on two. */
import type { Trial } from '../../history/steps';
import type { Symptom } from './symptom';

export function failedAssertion({ failure, test, steps }: Trial): Symptom | undefined {
  if (!failure) return undefined;
  const text = `The test fails at ${test.path}:${failure.line ?? steps.at(-1)?.place?.line ?? test.line}: ${failure.message}`;
  return { oracle: 'test', text, after: steps.length - 1 };
}
