/** Checks that the rules' derived data is cacheable: it can be cloned, and each derive function has unique source text. */
import assert from 'node:assert/strict';
import type { Recorder } from '../../core/analysis/sources/source-file';

const deriveFunctionsBySource = new Map<string, unknown>();

/** A recorder that returns clones, as a cache hit would. A rule that relies on the identity of derived data fails its examples. */
export const cloningRecorder: Recorder = {
  attach: () => undefined,
  note: () => undefined,
  noteDerived: () => undefined,
  remember: (_slot, work) => structuredClone(work()),
  search: (_name, _argument, find) => find(),
  derived(_source, derive, make) {
    const source = String(derive);
    if (!deriveFunctionsBySource.has(source)) deriveFunctionsBySource.set(source, derive);
    assert.equal(
      deriveFunctionsBySource.get(source),
      derive,
      `The cache cannot tell apart two functions with this source. Define each at the top level:\n${source}`,
    );
    return structuredClone(make());
  },
};
