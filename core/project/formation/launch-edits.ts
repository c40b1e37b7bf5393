/** Edits that make a node start with another name, mode or address family, in the file where that takes effect. */

import { type Label, labelOf } from '../../text/labels';
import type { Place } from '../../text/positions';
import { contains } from '../../text/positions';
import { kindOf } from '../manifests';
import { namespaceOf } from '../platforms/kubernetes';
import { holesIn, literalOf, show } from '../platforms/values';
import {
  addingToPod,
  appending,
  type Edits,
  hasPodVariable,
  insertion,
  marginAt,
  matchIn,
  prepending,
  textIn,
  valuePlace,
  wholeFile,
  type Yaml,
} from './edits';
import { type Dialer, hostKindOf, type Node } from './node';
import { type Edit, type Remedy, type Subject, wordOf } from './problem';

type Target = Pick<Subject, 'project' | 'node'>;

/** The part of a name after the `@`. */
export interface Host {
  /** For a shell. */
  readonly shell: string;
  /** For a pod's `env`: `$(variable)`, which holds the pod's `field`, and then `suffix`. */
  readonly pod?: { readonly variable: string; readonly field: string; readonly suffix: string };
}

/** What is left out stays as it is. */
export interface Change {
  readonly mode?: 'name' | 'sname';
  readonly base?: string;
  readonly host?: Host;
  /** A flag of the VM for every command of the release. */
  readonly flag?: string;
}

export const ownHostname: Host = { shell: '$(hostname -s)', pod: { variable: 'NODE_POD_NAME', field: 'metadata.name', suffix: '' } };

export function addressOf({ container }: Node): Host {
  const [variable] =
    [...(container?.variables ?? [])].find(
      ([, { value }]) => /^(?:address|ipv6)$/.test(hostKindOf(value)) && value.length === 1 && holesIn(value).length === 1,
    ) ?? [];
  return { shell: variable ? `\${${variable}}` : '$(hostname -i)', pod: { variable: 'NODE_POD_IP', field: 'status.podIP', suffix: '' } };
}

/** The host that discovery connects to. */
export function hostFor(node: Node, dialer: Dialer | undefined): Host {
  if (dialer?.host?.host !== 'fqdn') return addressOf(node);
  const pod = node.container?.pod;
  const namespace = wordOf(dialer.option(dialer.finder.namespace), wordOf([(pod && namespaceOf(pod.workload)) ?? ''], 'default'));
  if (dialer.host.label.includes('.pod.')) return { shell: `$(hostname -i | tr . -).${namespace}.pod.cluster.local` };
  const service = wordOf(dialer.finder.mechanism === 'dns-srv' ? dialer.query : dialer.option('kubernetes_service_name'), 'SERVICE');
  const suffix = `.${service}.${namespace}.svc.cluster.local`;
  return { shell: '$(hostname -f)', pod: { variable: 'NODE_POD_NAME', field: 'metadata.name', suffix } };
}

/** Fly.io gives a machine an IPv6 address, so a node that is named after it needs the flag as well. */
export const flagFor = ({ container, family }: Node): Pick<Change, 'flag'> =>
  container?.platform === 'fly' && family.value === 'ipv4' && !family.place ? { flag: '-proto_dist inet6_tcp' } : {};

/** Whether edits of a file that several deployments share override the name or the mode that another one sets for itself. */
function overridesOthers({ node, nodes, peers }: Subject, { mode }: Change, edits: readonly Edit[]): boolean {
  const isIn = (file: { readonly path: string } | undefined, text = /^/): boolean =>
    edits.some(({ path, newText }) => path === file?.path && text.test(newText));
  return nodes.some((other) => {
    const { script, image, container, start, distribution, name } = other;
    if (other === node || !name.value) return false;
    const setsMode = isIn(script) || isIn(start.argumentsFile) || (isIn(image) && !container?.variables.has('RELEASE_DISTRIBUTION'));
    const isDotless = hostKindOf(name.value.host) === 'hostname';
    if (mode === 'sname' && setsMode && distribution.value === 'long' && !isDotless && name.place?.path !== node.name.place?.path)
      return true;
    const isNamed = !peers.includes(other) && container?.variables.has('RELEASE_NODE') && name.place?.path !== node.name.place?.path;
    return isNamed && distribution.value === 'long' && !isDotless && isIn(script, /export RELEASE_NODE=/);
  });
}

export function changing(target: Subject, label: Label | string, change: Change): readonly Remedy[] {
  const edits = editsFor(target, change);
  if (edits.length === 0 || !edits.every((edit) => edit !== undefined) || overridesOthers(target, change, edits)) return [];
  const isInCommand = edits.some(({ newText }) => /"-c", ?"export |^export RELEASE_NODE=.*; $/.test(newText));
  const { title, caveat } = labelOf(label);
  const caveats = [caveat, isInCommand && 'The commands `rpc` and `remote` then need `RELEASE_NODE` too.'];
  return [{ ...labelOf({ title, caveat: caveats.filter(Boolean).join(' ') }), edits }];
}

/** What remains to be set after the edits in place. */
interface Additions {
  mode?: string;
  name?: { readonly base: string; readonly host: Host | undefined };
  flag?: string | undefined;
}

export function editsFor(target: Target, change: Change): Edits {
  const { project, node } = target;
  // A `-sname` that the release overrides now would win over long names.
  const flag = node.nameFlag ?? (change.mode === 'name' ? node.start.flag('-sname') : undefined);
  const edits: (Edit | undefined)[] = [];
  const added: Additions = { flag: change.flag };
  const isRenamed = change.base !== undefined || change.host !== undefined;
  const isWritten = flag && matchIn(target, flag.place, /--?s?name\b/);
  // The script of `mix release` passes a name of its own, and the VM prefers `-sname` to `-name`. So the flag has to go.
  const dropsFlag = isWritten && !project.dependencies.has('distillery') && node.image?.facts.release && (change.mode || change.host);
  if (dropsFlag)
    edits.push({ ...(matchIn(target, flag.place, /--?s?name\s+(?:<%.{0,200}?%>|[^\s"']){1,200}/) ?? flag.place), newText: '' });
  else if (flag && change.mode)
    edits.push(isWritten && { ...isWritten, newText: textIn(target, isWritten).replace(/s?name/, change.mode) });
  const mode = dropsFlag ? (change.mode ?? (node.distribution.value === 'long' ? 'name' : 'sname')) : flag ? undefined : change.mode;
  if (mode) {
    const place = valuePlace(target, 'RELEASE_DISTRIBUTION', node.start.variable('RELEASE_DISTRIBUTION'));
    if (place) edits.push({ ...place, newText: mode });
    else added.mode = mode;
  }
  if (isRenamed || (dropsFlag && !node.start.variable('RELEASE_NODE'))) {
    const written = flag
      ? dropsFlag || !flag.valueRange
        ? undefined
        : { path: flag.place.path, range: flag.valueRange }
      : valuePlace(target, 'RELEASE_NODE', node.start.variable('RELEASE_NODE'));
    const inPlace = written && renaming(target, written, change);
    if (inPlace) edits.push(...inPlace);
    else if (flag && !dropsFlag) edits.push(undefined);
    else added.name = { base: change.base ?? baseOf(node), host: change.host ?? hostOf(node) };
  }
  return [...edits, ...(added.mode || added.name || added.flag ? adding(target, added) : [])];
}

function baseOf({ name, release }: Node): string {
  const base = name.value && show(name.value.base);
  return base && base !== 'nonode' && /^[\w${}-]+$/.test(base) ? base : (release?.name ?? 'app');
}

/** The host that the node has now. Undefined where the VM adds it. */
function hostOf(node: Node): Host | undefined {
  const name = node.name.value;
  if (!name || name.isHostImplied) return undefined;
  const [literal, kind] = [literalOf(name.host), hostKindOf(name.host)];
  if (literal && !literal.includes('$')) return { shell: literal };
  return kind === 'hostname' ? ownHostname : kind === 'fqdn' ? { shell: '$(hostname -f)' } : addressOf(node);
}

const isComputed = (text: string): boolean => text.includes('$');

const fieldEntry = (name: string, fieldPath: string): Yaml => ({ name, valueFrom: { fieldRef: { fieldPath } } });

/** Edits the name where it is written. Undefined if that file cannot compute the new one. */
function renaming(target: Target, place: Place, { base, host }: Change): Edits | undefined {
  const { container } = target.node;
  const { path, range } = place;
  const written = textIn(target, place);
  const sign = written.search(/(?<!<%= ?)@/);
  const [before, after] = sign < 0 ? [written, undefined] : [written.slice(0, sign), written.slice(sign + 1)];
  // A quote or a brace that opens in one part may close in the other, and a variable may hold the `@`.
  if (/["']|\{[^}]{0,200}$/.test(before) || (sign < 0 && /[${]/.test(before) && !target.node.name.value?.isHostImplied)) return undefined;
  const named = (text: string | undefined): string => `${base ?? before}${text === undefined ? '' : `@${text}`}`;
  const newText = named(host?.shell ?? after);
  if (!isComputed(`${base}${host?.shell}`)) return [{ ...place, newText }];
  const confirm = host && { confirm: host.shell };
  if (/^(?:shell|script)$/.test(kindOf(path) ?? '')) {
    const opening = marginAt(target, path, range.start).at(-1);
    if (opening === "'") return [{ path, range: { start: range.start - 1, end: range.end + 1 }, newText: `"${newText}"`, ...confirm }];
    return [{ ...place, newText: opening === '=' && /^\$\(.* /.test(host?.shell ?? '') ? `"${newText}"` : newText, ...confirm }];
  }
  const commands = [
    container?.command?.place,
    ...(target.node.image?.facts.commands ?? []).map((each) => ({ ...each, path: target.node.image?.path })),
  ];
  if (commands.some((each) => each?.path === path && contains(each.range, range))) {
    const escaped = container?.platform === 'compose' && kindOf(path) === 'yaml' ? host?.shell.replaceAll('$', '$$$$') : host?.shell;
    return [{ ...place, newText: named(escaped ?? after) }];
  }
  if (kindOf(path) === 'flags') return [{ ...place, newText: named(host ? `\${NODE_HOST}` : after), confirm: 'NODE_HOST' }];
  const pod = container?.pod?.container;
  if (!pod || !host?.pod || isComputed(base ?? '') || !/\bvalue["']?: *["']?$/.test(marginAt(target, path, range.start))) return undefined;
  const names = [...container.variables.keys()];
  const known = /^\$\{(\w+)\}$/.exec(host.shell)?.[1];
  if (known && names.indexOf(known) < names.indexOf('RELEASE_NODE')) return [{ ...place, newText: named(`$(${known})`) }];
  const { variable, field, suffix } = host.pod;
  const entry = addingToPod(target, pod, [fieldEntry(variable, field)]);
  return entry && [entry, { ...place, newText: named(`$(${variable})${suffix}`) }];
}

const flagHolders = ['ERL_AFLAGS', 'ELIXIR_ERL_OPTIONS', 'ERL_FLAGS', 'ERL_ZFLAGS'];

/** In `env.sh` if there is one, since every command of the release reads it; else in the pod, the image or `fly.toml`. */
function adding(target: Target, { mode, name, flag }: Additions): Edits {
  const { script, container, image, start } = target.node;
  const whole = name && (name.host ? `${name.base}@${name.host.shell}` : name.base);
  const confirm = name?.host && { confirm: name.host.shell };
  if (script) {
    const lines = [
      ...(flag ? [`export ERL_AFLAGS="\${ERL_AFLAGS} ${flag}"`] : []),
      ...(mode ? [`export RELEASE_DISTRIBUTION=${mode}`] : []),
      ...(whole ? [`export RELEASE_NODE="${whole}"`] : []),
    ];
    const beside = whole ? undefined : inBranchOfName(target, lines);
    return [beside ?? { ...appending(script, `${mode || whole ? '\n' : ''}\n${lines.join('\n')}`), ...confirm }];
  }
  const holder = flagHolders.find((each) => !start.variable(each));
  if (flag && !holder) return [undefined];
  const constants = Object.entries({ ...(mode && { RELEASE_DISTRIBUTION: mode }), ...(flag && holder && { [holder]: flag }) });
  const pod = container?.pod?.container;
  const isSetLater = start.variable('RELEASE_NODE') && (!pod || hasPodVariable(pod, 'RELEASE_NODE'));
  if (pod && !(name && (isSetLater || isComputed(name.base) || (isComputed(whole ?? '') && !name.host?.pod)))) {
    const host = name?.host?.pod;
    const value = host ? `${name.base}@$(${host.variable})${host.suffix}` : whole;
    const edit = addingToPod(target, pod, [
      ...(host ? [fieldEntry(host.variable, host.field)] : []),
      ...constants.map(([key, text]) => ({ name: key, value: text })),
      ...(value ? [{ name: 'RELEASE_NODE', value }] : []),
    ]);
    if (edit) return [edit];
  }
  const needsShell = whole !== undefined && (isComputed(whole) || isSetLater);
  if (whole && !needsShell) constants.push(['RELEASE_NODE', whole]);
  const command = needsShell ? inStartCommand(target, `export RELEASE_NODE=${whole}; `) : undefined;
  const edits = needsShell ? [command && { ...command, ...confirm }] : [];
  if (constants.length === 0) return edits;
  if (image) {
    const lines = constants.map(([key, text]) => `ENV ${key}=${text.includes(' ') ? `"${text}"` : text}`).join('\n');
    // A later stage inherits them from the stage of the command, which may be built alone.
    const from = image.facts.commands[0]?.range.start ?? image.text.length;
    const isInherited = /^FROM /im.test(image.text.slice(from));
    return [
      ...edits,
      isInherited ? insertion(image.path, image.text.lastIndexOf('\n', from) + 1, `${lines}\n`) : appending(image, `\n${lines}`),
    ];
  }
  if (container?.platform !== 'fly') return [undefined];
  const file = wholeFile(target, container.place.path);
  const lines = constants.map(([key, text]) => `\n  ${key} = "${text}"`).join('');
  const table = matchIn(target, file, /^\[env\].*/m);
  return [
    ...edits,
    table ? insertion(file.path, table.range.end, lines) : appending({ ...file, text: textIn(target, file) }, `\n\n[env]${lines}`),
  ];
}

/** What a name needs is set under the same condition as the name, so that the script's other cases start as before. */
function inBranchOfName(target: Target, lines: readonly string[]): Edit | undefined {
  const { script, name } = target.node;
  if (!script || !name.value || name.place?.path !== script.path) return undefined;
  const { text, path } = script;
  const { start, end } = name.place.range;
  const [before, after] = [marginAt(target, path, start), text.slice(end)];
  const isSetLater = lines.some((line) => after.includes(line.slice('export '.length, line.indexOf('=') + 1)));
  const rest = /^[ \t]*(?:#.*)?(?=[\r\n;]|$)/.exec(after)?.[0];
  // Another case has the same host, or a name from outside, and may need the lines too.
  const hosts = script.facts.settings.flatMap((each) => (each.name === 'RELEASE_NODE' ? each.value.replace(/^[^@]*|["'{}]/g, '') : []));
  const isNeededElsewhere = new Set(hosts).size < hosts.length || /\$\{?RELEASE_NODE\b/.test(text.slice(0, start));
  if (isSetLater || isNeededElsewhere || rest === undefined) return undefined;
  const margin = /^([ \t]*)(?:export +)?$/.exec(before)?.[1];
  if (margin === undefined) return insertion(path, end, lines.map((line) => ` && ${line}`).join(''));
  if (margin === '' && !/^(?:fi|esac)\b/m.test(after)) return undefined;
  return insertion(path, end + rest.length, lines.map((line) => `\n${margin}${line}`).join(''));
}

const execForm = (words: readonly string[]): string => `[${words.map((word) => JSON.stringify(word)).join(', ')}]`;

/** `ENV` cannot hold what is known only at run time, so a shell runs `statement` and then what the container starts with. */
function inStartCommand(target: Target, statement: string): Edit | undefined {
  const { image, container } = target.node;
  const wrapper = ['/bin/sh', '-c', `${statement}exec "$@"`, 'sh'];
  const own = container?.entrypoint;
  if (own) {
    const words = container.platform === 'compose' ? wrapper.map((word) => word.replaceAll('$', '$$$$')) : wrapper;
    if (own.data.items) return prepending(target, own.data, words);
    const line = `/bin/sh -c '${words[2]}' sh ${own.data.scalar}`;
    return { path: own.data.place.path, range: own.data.outer, newText: JSON.stringify(line) };
  }
  // A health check that is no request may run `rpc`, which would lack the name.
  if (!image || (/^HEALTHCHECK /im.test(image.text) && !/localhost|127\.0\.0\.1/.test(image.text))) return undefined;
  const { path, text, facts } = image;
  const [first] = facts.commands;
  if (!first || (!first.isEntrypoint && container?.command)) {
    const line = `ENTRYPOINT ${execForm(wrapper)}`;
    // Above the `CMD`, which an `ENTRYPOINT` in a later stage would reset.
    return first ? insertion(path, text.lastIndexOf('\n', first.range.start) + 1, `${line}\n`) : appending(image, `\n${line}`);
  }
  if (text[first.range.start] !== '[') return insertion(path, first.range.start, statement);
  const isPlain = !first.isEntrypoint && first.words.every((word) => /^[\w./-]+$/.test(word)) && !first.words.includes('-c');
  const words = isPlain ? ['/bin/sh', '-c', `${statement}exec ${first.words.join(' ')}`] : [...wrapper, ...first.words];
  return { path, range: first.range, newText: execForm(words) };
}
