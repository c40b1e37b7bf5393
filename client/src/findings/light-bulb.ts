/** Keeps a finding to five entries in the light bulb. Its other actions move into two lists, which open from there. */
import type { CodeAction, Diagnostic } from 'vscode-languageclient';
import { designCommand, explainCommand, whyNoEditCommand } from '../../../core/workspace/protocol';

/** Lets the user choose among the actions that are its arguments. */
export const chooseActionCommand = '_netsplit.chooseAction';

const maxEntries = 5;

/** A race's failure has two entries from its own provider, and counts as one finding with those that it confirms. */
const race = { key: 'race', entries: 2 };

export const isDisabling = ({ title }: CodeAction): boolean =>
  /^Disable [\w-]+(?:(?:,| and) [\w-]+)* for (?:this|the whole folder) /.test(title);

const isEdit = ({ edit }: CodeAction): boolean => Boolean(edit?.documentChanges?.length);

/** `actions` are in the server's order, in which the better of two edits comes first. */
export function lightBulbEntries(actions: readonly CodeAction[], isOfRace: (diagnostic: Diagnostic) => boolean): readonly CodeAction[] {
  const keyOf = (each: Diagnostic) => (isOfRace(each) ? race.key : `${each.code} ${each.range.start.line}:${each.range.start.character}`);
  const findingsOf = ({ diagnostics = [] }: CodeAction) => [...new Set(diagnostics.map(keyOf))];
  const firstOfEachFinding = (list: readonly CodeAction[]) => {
    const seen = new Set<string>();
    return list.filter((action) => {
      const [key = '', another] = findingsOf(action);
      return another === undefined && !seen.has(key) && seen.add(key);
    });
  };
  const disabling = actions.filter(isDisabling);
  const others = actions.filter((action) => !isDisabling(action));
  const running = (id: string) => others.filter(({ command }) => command?.command === id);
  const best = firstOfEachFinding(others.filter(isEdit));
  const leading = [...best, ...running(whyNoEditCommand), ...running(designCommand), ...firstOfEachFinding(running(explainCommand))];
  const byImportance = [...new Set([...leading, ...others])];

  /** Returns the actions that are left over if each finding has this many entries. */
  function overflow(room: number): readonly CodeAction[] {
    const used = new Map([[race.key, race.entries]]);
    return byImportance.filter((action) => {
      const findings = findingsOf(action);
      if (findings.some((key) => (used.get(key) ?? 0) >= room)) return true;
      for (const key of findings) used.set(key, (used.get(key) ?? 0) + 1);
      return false;
    });
  }

  const room = maxEntries - Math.min(disabling.length, 1);
  const more = overflow(room).length > 0 ? overflow(room - 1) : [];
  const rules = new Set(disabling.map(({ diagnostics }) => diagnostics?.[0]?.code));
  return [
    ...[...new Set([...best, ...others])].filter((action) => !more.includes(action)),
    ...listEntry(more.some(isEdit) ? 'More fixes and actions…' : 'More actions…', more),
    ...listEntry(`Disable ${rules.size === 1 ? [...rules][0] : 'a rule'}…`, disabling),
  ];
}

function listEntry(title: string, actions: readonly CodeAction[]): readonly CodeAction[] {
  if (actions.length <= 1) return actions;
  // Without diagnostics, VS Code would sort the entry below those of other extensions.
  const diagnostics = actions.flatMap((action) => action.diagnostics ?? []);
  return [{ title, kind: 'quickfix', diagnostics, command: { title, command: chooseActionCommand, arguments: [...actions] } }];
}
