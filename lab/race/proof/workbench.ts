/** Runs the application with edits: modules are compiled in memory and loaded over those of the build, and migrations run on the scratch databases. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { LabError } from '../../error';
import type { Lab } from '../../lab';
import { entriesOf, remove } from '../../nodes/directories';
import type { LabNode } from '../../nodes/node';
import { request } from '../../nodes/protocol';
import type { Vm } from '../../nodes/vm';
import { CallerWatch } from './callers';
import type { Edit, EditedFile, TransactionScope } from './edit';
import { Rejection } from './rejection';

/** A group of nodes to load the edits into. Each group has its own scratch databases. */
export interface EditTargetNodes {
  readonly lab: Lab;
  readonly nodes: readonly [LabNode, ...LabNode[]];
  /** Stops the application. The next run starts it again. */
  stop(): Promise<void>;
}

interface CompiledFile {
  /** `beam` is the module's bytecode, and `paused` the version with pause points. Both are base64. */
  readonly modules: readonly { readonly name: string; readonly beam: string; readonly paused: string }[];
  readonly warnings: readonly string[];
}

const compile = request<{ file: string; text: string }, { replaced: readonly string[] } & (CompiledFile | { error: string })>(
  'Netsplit.Edit',
  'compile',
);
export const loadEdited = request<{ directory: string; modules: readonly string[]; pauses: boolean }, null>('Netsplit.Edit', 'load');
const listCoveredProbes = request<{ ids: readonly string[] }, readonly string[]>('Netsplit.Race.Covered', 'among');

/** The compiled edited files, by path. */
type CompiledFiles = ReadonlyMap<string, CompiledFile>;

export const isMigration = ({ path: file, before }: EditedFile): boolean => before === undefined && /(?:^|\/)\d+_[^/]*\.exs$/.test(file);

export class Workbench {
  /** The text of each edited file with the accepted edits applied, by path. */
  readonly texts = new Map<string, string>();
  readonly lab: Lab;
  /** The node that compiles. */
  readonly node: LabNode;
  readonly #directory: string;
  #accepted: CompiledFiles = new Map();
  #present: CompiledFiles = new Map();
  readonly #reverts: (() => Promise<void>)[] = [];
  readonly #acceptedReverts: (() => Promise<void>)[] = [];
  /** The modules that may differ from those of the build. */
  readonly #touched = new Set<string>();
  /** Caches compilation by path and text. */
  readonly #compiled = new Map<string, CompiledFile>();
  #pending: readonly EditedFile[] = [];
  /** The callers that have run, by `digest`, since a check whose result is cached does not run them again. */
  readonly #called = new Map<string, Set<string>>();

  constructor(private readonly sites: readonly [EditTargetNodes, ...EditTargetNodes[]]) {
    this.lab = sites[0].lab;
    this.node = sites[0].nodes[0];
    this.#directory = path.join(this.lab.directory, 'edited');
    mkdirSync(this.#directory, { recursive: true });
  }

  /** A hash of the accepted and pending edits, used as the cache key for check results. */
  get digest(): string {
    const texts = new Map([...this.texts, ...this.#pending.map(({ path: file, after }) => [file, after] as const)]);
    return createHash('sha256')
      .update(JSON.stringify([...texts.values()]))
      .digest('hex');
  }

  /**
   * Applies an edit on top of the accepted ones, and returns the compiler's new warnings. Call `accept` or `revert` afterwards, even on
   * error.
   * `probed` maps paths to sources with coverage probes, which are loaded in place of the plain sources. If one does not compile, the plain
   * source is used and its probes count as not run.
   */
  async apply({ files }: Edit, probed: TransactionScope['texts'] = new Map()): Promise<readonly string[]> {
    for (const file of files) this.#check(file);
    await this.stop();
    const version = new Map(this.#accepted);
    const warnings: string[] = [];
    this.#pending = files;
    const withProbes = new Map<string, CompiledFile>();
    for (const [file, text] of probed) {
      const compiled = await this.#compile(file, text).catch((error) => (error instanceof Rejection ? undefined : Promise.reject(error)));
      if (compiled) withProbes.set(file, compiled);
    }
    for (const { path: file, before, after } of files) {
      if (before === undefined) continue;
      const compiled = withProbes.get(file) ?? (await this.#compile(file, after));
      version.set(file, compiled);
      // Ignore "undefined" warnings: a function that the edit adds to another file may not be compiled yet.
      const found = compiled.warnings.filter((text) => !text.includes('is undefined'));
      const known = found.length === 0 ? [] : (this.#accepted.get(file) ?? (await this.#compile(file, before))).warnings;
      const headOf = (text: string) => text.split('\n')[0] ?? '';
      warnings.push(...found.map(headOf).filter((head) => !known.map(headOf).includes(head)));
    }
    await this.#install(new Map([...version, ...withProbes]));
    for (const { path: file, after } of files.filter(isMigration))
      for (const { lab } of this.sites)
        this.#reverts.push(await lab.addMigration(file, after).catch((error) => Promise.reject(migrationError(error))));
    return warnings;
  }

  /** Starts to watch the callers of the edit that has just been applied. */
  async watchCallers({ callers }: Edit): Promise<CallerWatch> {
    const ran = this.#called.get(this.digest) ?? new Set();
    this.#called.set(this.digest, ran);
    const watch = new CallerWatch(callers, ran);
    await this.onNodes((vm) => watch.start(vm));
    return watch;
  }

  async onNodes(action: (vm: Vm) => Promise<void>): Promise<void> {
    await Promise.all(this.sites.flatMap(({ nodes }) => nodes.map(({ vm }) => action(vm))));
  }

  /** Returns the ids of the coverage probes that have run on any node. */
  async covered({ probes, conflicts }: TransactionScope): Promise<ReadonlySet<string>> {
    const ids = [...probes, ...conflicts].map(({ id }) => id);
    return new Set(
      (await Promise.all(this.sites.flatMap(({ nodes }) => nodes.map((node) => node.call(listCoveredProbes, { ids }))))).flat(),
    );
  }

  accept({ files }: Edit): void {
    for (const { path: file, after } of files) this.texts.set(file, after);
    this.#accepted = this.#present;
    this.#acceptedReverts.push(...this.#reverts.splice(0));
  }

  /** Returns a function that takes back every edit that is accepted from now on. */
  mark(): () => Promise<void> {
    const [texts, accepted, migrations] = [[...this.texts], this.#accepted, this.#acceptedReverts.length];
    return () => {
      this.texts.clear();
      for (const [file, text] of texts) this.texts.set(file, text);
      this.#accepted = accepted;
      this.#reverts.unshift(...this.#acceptedReverts.splice(migrations));
      return this.revert();
    };
  }

  /** Goes back to the accepted edits. */
  async revert(): Promise<void> {
    this.#pending = [];
    await this.stop();
    for (const revert of this.#reverts.splice(0).reverse()) await revert();
    await this.#install(this.#accepted);
  }

  async stop(): Promise<void> {
    await Promise.all(this.sites.map((site) => site.stop()));
  }

  /** Loads the edited modules into another VM, without pause points. */
  async loadInto(vm: Vm): Promise<void> {
    const modules = [...this.#present.values()].flatMap((compiled) => compiled.modules.map(({ name }) => name));
    await vm.call(loadEdited, { directory: this.#directory, modules, pauses: false });
  }

  #check(file: EditedFile): void {
    const { project } = this.lab;
    if (!project.isUntouched()) throw new Rejection('another run of this project has updated the copy that the lab runs. Run again.');
    const copy = path.resolve(project.compiledIn, file.path);
    const running = this.texts.get(file.path) ?? (existsSync(copy) ? readFileSync(copy, 'utf8') : undefined);
    if (running !== file.before) throw new Rejection(`${file.path} has changed since the run began. Run again.`);
    if (!isMigration(file) && (running === undefined || !file.path.endsWith('.ex')))
      throw new Rejection(`the lab cannot try an edit of ${file.path}, which is neither a compiled module nor a new migration.`);
  }

  async #compile(file: string, text: string): Promise<CompiledFile> {
    const key = `${file}\n${text}`;
    const known = this.#compiled.get(key);
    if (known) return known;
    const reply = await this.node.call(compile, { file: path.resolve(this.lab.project.compiledIn, file), text });
    for (const name of reply.replaced) this.#touched.add(name);
    if ('error' in reply) throw new Rejection(`${file} does not compile: ${reply.error}`);
    for (const { name } of reply.modules) this.#touched.add(name);
    this.#compiled.set(key, reply);
    return reply;
  }

  async #install(version: CompiledFiles): Promise<void> {
    const directory = this.#directory;
    for (const name of entriesOf(directory)) remove(path.join(directory, name));
    for (const { name, beam, paused } of [...version.values()].flatMap(({ modules }) => modules)) {
      writeFileSync(path.join(directory, `${name}.beam`), beam, 'base64');
      writeFileSync(path.join(directory, `${name}.paused`), paused, 'base64');
    }
    this.#present = version;
    const nodes = this.sites.flatMap((site) => site.nodes);
    await Promise.all(nodes.map((node) => node.call(loadEdited, { directory, modules: [...this.#touched], pauses: true })));
  }
}

const migrationError = (error: unknown) => (error instanceof LabError ? new Rejection(`its migration fails: ${error.message}`) : error);
