/** Builds the rows that show each node's version during a deploy, and when the database was migrated. */
import { truncateLine } from '../../../core/text/words';
import type { DrillEvent } from '../../history/drill';
import { type Change, hasEnded, maxDetailLength, type SpanValue } from './spans';

/** Builds the version row from one node's events. `ref` is the git ref of the old version. */
export function versionChanges(events: readonly DrillEvent[], ref = ''): readonly Change[] {
  const names = { old: truncateLine(ref, 24), new: 'working tree' };
  return events.flatMap((event): readonly Change[] => {
    if (event.type !== 'node') return [];
    const { at, version, state } = event;
    if (version) return [{ at, value: { kind: version, label: `${version}: ${names[version]}`, short: version } }];
    return hasEnded(state) ? [{ at, value: undefined }] : [];
  });
}

export function schemaChanges(events: readonly DrillEvent[]): readonly Change[] {
  const migrated = events.find((event) => event.type === 'migrated');
  if (!migrated) return [];
  const { at, error } = migrated;
  const after: SpanValue =
    error === undefined
      ? { kind: 'new', label: 'new: migrated', short: 'new' }
      : { kind: 'failing', label: 'migration failed', detail: truncateLine(`migration failed: ${error}`, maxDetailLength) };
  return [
    { at: 0, value: { kind: 'old', label: 'old' } },
    { at, value: after },
  ];
}
