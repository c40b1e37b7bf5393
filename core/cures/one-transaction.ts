/** Makes one transaction of the writes between which a call must not die. */
import type { Evidence } from '../text/race-evidence';
import { isWrite } from './conflicts';
import { costs, type Draft, editsIn } from './draft';
import { effectsSeenIn } from './effects';
import { partingOf } from './paths';
import { movedEffect, nameOf } from './row-lock';
import { callsLeadingTo, traceOf } from './rows';
import { repoOf, type Scene } from './scene';
import { enclose } from './transaction';

export function oneTransaction(scene: Scene, evidence: Evidence): readonly Draft[] {
  const [call] = evidence.calls;
  const writes = call?.steps.filter((step) => step.isBlamed && isWrite(step)) ?? [];
  if (!call || writes.length < 2) return [];
  const trace = traceOf(scene, evidence, call);
  const [path = [], ...others] = writes.map(trace.pathTo);
  const link = path[Math.min(...others.map((other) => partingOf(path, other)))];
  const repo =
    link &&
    repoOf(
      scene,
      link.file,
      path.slice(-1).map((last) => last.call),
    );
  if (!link || repo === undefined) return [];
  const operations = callsLeadingTo(trace, link, writes);
  const enclosed = enclose(scene, {
    file: link.file,
    repo,
    operations,
    prelude: [],
    edits: [],
    effects: effectsSeenIn(trace, link),
    isInTransaction: false,
    keepsFailedWrites: call.writesAndFails,
  });
  if (!enclosed) return [];
  return [
    {
      kind: 'transaction',
      title: `Make the writes of ${nameOf(link)} one transaction`,
      caveats: enclosed.movesEffect ? [movedEffect(nameOf(link))] : [],
      edits: editsIn(link.file, enclosed.edits),
      cost: enclosed.movesEffect ? costs.movesEffect : 0,
    },
  ];
}
