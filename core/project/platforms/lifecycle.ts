/** Determines the command that each platform runs in a container, and how the platform stops it. */
import type { Place } from '../../text/positions';
import type { TextFile } from '../text-files';
import { type DocumentNode, entryPlace, itemsAt, nodeAtPath, nonNegativeIntegerOf, textAt, textsAt } from './documents';
import type { Container } from './workload';

/** A command's arguments. `places` locates each one, if the command is written as a list. */
export interface Argv {
  readonly words: readonly string[];
  readonly place: Place;
  readonly places?: readonly Place[];
}

/** `entrypoint` replaces both the `ENTRYPOINT` and the `CMD` of the image, and `args` only its `CMD`. */
export interface CommandOverride {
  readonly entrypoint: Argv | undefined;
  readonly args: Argv | undefined;
}

/** Returns the container's command overrides: one per process group on Fly.io, and a single one elsewhere. */
export function commandOverridesOf(container: Container, files: readonly TextFile[]): readonly CommandOverride[] {
  const { pod, service, entrypoint, command } = container;
  if (pod) return [{ entrypoint: argvOf(nodeAtPath(pod.container, 'command')), args: argvOf(nodeAtPath(pod.container, 'args')) }];
  if (service) return [{ entrypoint: argvOf(nodeAtPath(service, 'entrypoint')), args: argvOf(nodeAtPath(service, 'command')) }];
  if (container.platform !== 'fly') {
    const args = command && { words: command.words.slice(entrypoint?.words.length ?? 0), place: command.place };
    return [{ entrypoint: argvOf(entrypoint?.data), args }];
  }
  const settings = flySettings(container, files);
  const [exec, own, cmd] = ['exec', 'entrypoint', 'cmd'].map((key) => argvOf(settings.get(`experimental.${key}`)));
  if (exec) return [{ entrypoint: exec, args: undefined }];
  const groups = [...settings].flatMap(([key, data]) => (key.startsWith('processes.') ? [argvOf(data)] : []));
  return (groups.length > 0 ? groups : [cmd]).map((args) => ({ entrypoint: own, args: args?.words.length ? args : undefined }));
}

/** Converts a list or a string to an argv. Compose and Fly.io split a string into words themselves, without starting a shell. */
function argvOf(data: DocumentNode | undefined): Argv | undefined {
  if (data?.items) return { words: textsAt(data), place: data.place, places: data.items.map(({ place }) => place) };
  const words = textAt(data)?.match(/(?:"(?:[^"\\]|\\[\s\S])*"|'[^']*'|[^\s"'])+/g);
  const unquoted = (word: string): string => word.replace(/^"([\s\S]*)"$|^'([\s\S]*)'$/, '$1$2').replaceAll('\\"', '"');
  return data?.scalar === undefined ? undefined : { words: (words ?? []).map(unquoted), place: data.place };
}

function flySettings({ place: { path } }: Container, files: readonly TextFile[]): ReadonlyMap<string, DocumentNode> {
  const settings = new Map<string, DocumentNode>();
  for (const { path: key, value, range, valueRange } of files.find((file) => file.path === path)?.facts.strings ?? []) {
    const data: DocumentNode = { scalar: value, place: { path, range: valueRange }, outer: range };
    const list = key.endsWith('[]') ? key.slice(0, -2) : undefined;
    settings.set(
      list ?? key,
      list === undefined ? data : { place: data.place, outer: range, items: [...itemsAt(settings.get(list)), data] },
    );
  }
  return settings;
}

/** How long a platform waits for a container to stop before it kills it. */
export interface GracePeriod {
  /** The name of the setting, such as `terminationGracePeriodSeconds`. */
  readonly key: string;
  readonly seconds: number;
  /** The location of the setting, or of the workload if the default applies. */
  readonly place: Place;
  /** The location of the setting's value. Absent if the default applies. */
  readonly value?: Place;
  /** The longest grace period that the platform accepts, in seconds. */
  readonly limit?: number;
  /** The sleep of a `preStop` hook, which uses up part of the grace period before the signal is sent. */
  readonly sleep?: Place & { readonly seconds: number };
  /** Set if the stop signal is SIGINT, which halts the VM at once. The locations are absent if SIGINT is just the platform's default. */
  readonly interrupt?: { readonly place?: Place; readonly value?: Place };
}

/** Returns the container's grace period, or undefined if the files do not determine it. */
export function gracePeriodOf(container: Container, files: readonly TextFile[]): GracePeriod | undefined {
  const { pod, service, place } = container;
  if (pod) {
    const key = 'terminationGracePeriodSeconds';
    // A Helm value or an unapplied patch may set the grace period.
    const maySet = ({ path, text }: TextFile): boolean =>
      text.replace(/(?<=^|\s)#.*/g, '').includes(key) && (path === place.path ? pod.bundle.isChart === true : !/\bimage:/.test(text));
    if (!nodeAtPath(pod.spec, key) && files.some(maySet)) return undefined;
    const [grace, sleep] = [gracePeriodSettingIn(pod.spec, key, 30, place), sleepIn(preStopOf(container))];
    return grace && { ...grace, ...(sleep && { sleep }) };
  }
  if (service) {
    const isPlain = !nodeAtPath(service, 'extends') && /^(?:SIG)?TERM$/.test(textAt(service, 'stop_signal') ?? 'TERM');
    return isPlain ? gracePeriodSettingIn(service, 'stop_grace_period', 10, place) : undefined;
  }
  if (container.platform !== 'fly') return undefined;
  const settings = flySettings(container, files);
  const [timeout, signal] = [settings.get('kill_timeout') ?? settings.get('experimental.kill_timeout'), settings.get('kill_signal')];
  const [seconds, name] = [timeout ? secondsOf(timeout) : 5, textAt(signal) ?? 'SIGINT'];
  if (settings.size === 0 || seconds === undefined || !/^SIG(?:INT|TERM)$/.test(name)) return undefined;
  const placesOf = (data: DocumentNode | undefined) => data && { place: entryPlace(undefined, data), value: data.place };
  const isHandled = files.some(({ text }) => /^[ \t]*(?:STOPSIGNAL|trap\b.*INT)\b/m.test(text));
  const interrupt = name === 'SIGINT' && !isHandled && { interrupt: { ...placesOf(signal) } };
  return { key: 'kill_timeout', seconds, limit: 300, place, ...placesOf(timeout), ...interrupt };
}

function gracePeriodSettingIn(data: DocumentNode, key: string, otherwise: number, place: Place): GracePeriod | undefined {
  const value = nodeAtPath(data, key);
  if (!value) return { key, seconds: otherwise, place };
  const seconds = secondsOf(value);
  return seconds === undefined ? undefined : { key, seconds, place: entryPlace(data.keys?.get(key), value), value: value.place };
}

const secondsPerUnit: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** Parses a number of seconds, or a duration such as `1m30s`, into seconds. */
function secondsOf(data: DocumentNode): number | undefined {
  const text = textAt(data) ?? '';
  if (!/^(?:\d+(?:\.\d+)?(?:h|ms|m|s))+$/.test(text)) return nonNegativeIntegerOf(data);
  return [...text.matchAll(/(?<![\d.])([\d.]+)([a-z]+)/g)].reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (secondsPerUnit[unit] ?? 0),
    0,
  );
}

const preStopOf = ({ pod }: Container): DocumentNode | undefined => nodeAtPath(pod?.container, 'lifecycle', 'preStop');

function sleepIn(hook: DocumentNode | undefined): GracePeriod['sleep'] {
  const command = nodeAtPath(hook, 'exec', 'command');
  const written = nodeAtPath(hook, 'sleep', 'seconds') ?? command;
  // Ignore a `sleep` inside a loop, since its total duration is unknown.
  const line = textsAt(command).join(' ');
  const seconds =
    nonNegativeIntegerOf(written) ?? (/\b(?:while|until|for)\b/.test(line) ? 0 : Number(/\bsleep (\d+)s?(?![\w.])/.exec(line)?.[1]));
  return written && seconds > 0 ? { ...written.place, seconds } : undefined;
}

/** Whether a `preStop` hook mentions `stop`, `kill` or `pkill`, and so presumably stops the node without needing a signal. */
export const isStoppedByHook = (container: Container): boolean =>
  /\bstop\b|\bp?kill\b/.test(textsAt(preStopOf(container), 'exec', 'command').join(' '));
