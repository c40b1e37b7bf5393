/** What the page and the notification after a run say of the accesses that the fence blocked, and what its buttons would add to the settings. */
import { joinWithAnd } from '../../../core/text/words';
import type { Blocked } from './cli';

/** A value for a list among the settings, which is named without the `netsplit.` prefix. */
export interface Addition {
  readonly setting: string;
  readonly value: string;
}

export interface Offer {
  readonly message: string;
  readonly buttons: ReadonlyMap<string, readonly Addition[]>;
}

/** Shells, and programs whose purpose is to start the command that they are given. */
const anyCommandPattern =
  /^(?:(?:a|ba|c|da|fi|k|mk|pw|tc|z)?sh|nu|busybox|env|xargs|sudo|doas|nice|nohup|setsid|stdbuf|timeout|exec-port|muontrap|rambo.*)$/;

/** A shell gets no button, since it runs any command. Neither does a folder, since one click could cost its files. */
export function offerFor(blocked: readonly Blocked[]): Offer | undefined {
  const valuesOf = (field: 'host' | 'program' | 'folder') => [...new Set(blocked.flatMap((each) => each[field] ?? []))];
  const describe = (what: string, field: 'host' | 'program' | 'folder') => {
    const named = valuesOf(field).map((value) => {
      const from = blocked.findLast((each) => each[field] === value)?.from;
      return from ? `${value} (from ${from})` : value;
    });
    return named.length > 0 ? [`${what} ${joinWithAnd(named)}`] : [];
  };
  const all = [...describe('connections to', 'host'), ...describe('the start of', 'program'), ...describe('writes to', 'folder')];
  if (all.length === 0) return undefined;

  const hosts = valuesOf('host');
  const shells = valuesOf('program').filter((name) => anyCommandPattern.test(name));
  const programs = valuesOf('program').filter((name) => !shells.includes(name));
  const message = [
    `The lab blocked ${all.join(', and ')}.`,
    hosts.length > 0 && 'Allow a host if the lab may really use it, many times. Ignore it if it does not matter.',
    programs.length > 0 && 'An allowed program runs many times, and is not fenced.',
    shells.length > 0 && `To allow any command through ${joinWithAnd(shells)}, add that to the setting netsplit.lab.allowPrograms.`,
    valuesOf('folder').length > 0 && 'If the lab may really change those files, add the path to the setting netsplit.lab.allowWrites.',
  ];
  const additions = (setting: string, values: readonly string[]) => values.map((value) => ({ setting, value }));
  const buttons = Object.entries({
    'Allow and Run Again': [...additions('lab.allowHosts', hosts), ...additions('lab.allowPrograms', programs)],
    'Ignore and Run Again': additions('lab.ignoreHosts', hosts),
  });
  return {
    // A notification turns `[text](command:…)` into a link, and the application chooses these names.
    message: message.filter(Boolean).join(' ').replaceAll('](', '] ('),
    buttons: new Map(buttons.filter(([, added]) => added.length > 0)),
  };
}
