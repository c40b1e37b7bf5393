/** Selects the tests and calls that can reach a change. When in doubt, it selects them. */
import type { Place } from '../../../history/place';
import type { CallEvent } from '../recording';
import type { ProjectCode, SourceFile } from './code';
import { editedNodes } from './edits';
import { applicationOf, changeScopeOf, type ProjectDirectories } from './files';
import { allFunctionsNode, Graph, moduleOfNode, nodeOf, unitNode } from './graph';

export interface ChangedFile {
  readonly path: string;
  /** The Elixir files that mention this file's name in a string. */
  readonly namedBy: readonly string[];
}

/** Select any call that takes one of these structs: changed code may have built the struct, which determines what the call does. */
const ectoBuilderStructs = ['Ecto.Changeset', 'Ecto.Multi', 'Ecto.Query'];

/** Converts `Shop.buy` or `Shop.buy/2` to the graph node `Shop buy`. */
const nodeOfName = (name: string) => name.replace(/\/\d+$/, '').replace(/\.(?=[^.]*$)/, ' ');

function nameOfNode(node: string): string {
  const [module, name] = [moduleOfNode(node), node.slice(node.indexOf(' ') + 1)];
  return name === '' || name.startsWith('test ') ? module : name.startsWith('@') ? node : `${module}.${name}`;
}

export class Impact {
  /** The changed file or function that affects every test, if there is one. */
  readonly all: string | undefined;
  /** The names of the changed functions and attributes. A change to a test or to other module-level code is listed as the module's name. */
  readonly changed: readonly string[];
  /** The test files that can reach the change. */
  readonly tests: readonly string[];
  readonly #graph: Graph;
  readonly #changed = new Set<string>();
  readonly #reaching: ReadonlySet<string>;
  /**
   * The changed functions of web modules, their callers in the same module, and their callees up to the first function outside the web
   * layer.
   */
  readonly #entered: ReadonlySet<string>;
  /** The tests, setups and fixtures that have changed or that use changed ones. */
  readonly #changedTests: ReadonlySet<string>;
  readonly #files: ReadonlyMap<string, SourceFile>;

  constructor(
    private readonly code: ProjectCode,
    changedFiles: readonly ChangedFile[],
    private readonly places: ProjectDirectories,
  ) {
    const graph = new Graph(code);
    this.#graph = graph;
    this.#files = new Map(code.files.map((file) => [file.path, file]));
    const paths = new Set(changedFiles.map(({ path }) => path));
    const present = code.files.filter(({ path }) => paths.has(path));
    const former = code.former.filter(({ path }) => this.#files.has(path) || changeScopeOf(path, places) === 'code');
    for (const node of editedNodes(former, present)) this.#changed.add(node);
    const [global] = changedFiles.filter((file) => this.#addFile(file));
    const ambient = [...this.#changed].find((node) => graph.ambient.has(node));
    this.all = global?.path ?? (ambient && nameOfNode(ambient));
    this.changed = [...new Set([...this.#changed].map(nameOfNode))].sort();

    this.#reaching = graph.all.to(this.#changed);
    this.tests = code.tests.filter((path) => {
      const file = this.#files.get(path);
      return this.all !== undefined || !file || file.isBroken || file.units.some((unit) => this.#reaching.has(unitNode(file, unit)));
    });
    const isTesting = (node: string) => graph.testing.has(moduleOfNode(node));
    this.#changedTests = graph.all.to([...this.#changed].filter(isTesting), (_, next) => isTesting(next));
    const web = [...this.#touched()].filter((node) => this.#isWeb(node));
    this.#entered = graph.calls.from(web, (known) => this.#isWeb(known));
  }

  /**
   * Adds to `#changed` the code that depends on the file as a whole, such as a module compiled from a template. Returns whether the file
   * can affect every test. `isNamed` means that the file is included because it mentions a changed file.
   */
  #addFile({ path, namedBy }: ChangedFile, isNamed = false): boolean {
    const { code, places } = this;
    const isSource = code.tests.includes(path) || code.modules.some((module) => module.path === path && /\.exs?$/.test(path));
    const effect = isSource ? 'code' : changeScopeOf(path, places);
    // Select all tests of the application: the test helper loads uncompiled support files, and may do anything with them.
    if (effect === 'tests' || (!isSource && this.#files.has(path))) {
      const application = applicationOf(path, places);
      for (const test of code.tests) if (application === undefined || applicationOf(test, places) === application) this.#addWhole(test);
      return false;
    }
    if (effect === 'code' && (isNamed || this.#files.get(path)?.isBroken)) this.#addWhole(path);
    if (effect === 'all' || effect === 'none' || isNamed) return effect === 'all';
    const compiled = code.modules.filter(({ resources }) => resources.includes(path));
    for (const { name } of compiled) this.#changed.add(nodeOf(name));
    if (effect === 'code') return false;
    const readers = namedBy.filter((source) => !compiled.some((module) => module.path === source));
    const globals = readers.filter((source) => this.#addFile({ path: source, namedBy: [] }, true));
    return globals.length > 0 || (effect === 'data' && compiled.length + namedBy.length === 0);
  }

  #addWhole(path: string): void {
    const file = this.#files.get(path);
    for (const unit of file?.units ?? []) if (file && unit.kind === 'body') this.#changed.add(unitNode(file, unit));
  }

  /** Returns the changed nodes, plus their callers within the same module. */
  #touched(): ReadonlySet<string> {
    return this.#graph.calls.to(this.#changed, (known, next) => moduleOfNode(known) === moduleOfNode(next));
  }

  #isWeb(node: string): boolean {
    const kind = this.#graph.modules.get(moduleOfNode(node))?.kind;
    return kind === 'web' || kind === 'router' || kind === 'endpoint';
  }

  /** Whether a function such as `Shop.buy` can run changed code. Always true for a function outside the project. */
  reaches(name: string): boolean {
    const node = nodeOfName(name);
    const module = moduleOfNode(node);
    if (this.all !== undefined || this.#reaching.has(node) || !this.#graph.modules.has(module)) return true;
    // A name with no function definition may be an Ash action. Ash may use anything in the resource's module to run it, so check the whole
    // module.
    return !this.#graph.isDefined(node) && this.#reaching.has(allFunctionsNode(module));
  }

  /** Whether a recorded call can run changed code, or uses arguments or rows that changed code produced. */
  selects({ module, function: name, check, writers, place, argumentsText, request }: CallEvent): boolean {
    const called = [`${module}.${name}`, ...(check ? [check.name] : [])];
    if ([...called, ...writers].some((each) => this.reaches(each))) return true;
    if (called.some((each) => this.#entered.has(nodeOfName(each)))) return true;
    // Select the call if its dependencies are unknown. Arguments that cannot be printed as source may hold a closure from the test. Nor
    // does the log record the code between a lookup (`check`) and its write, or the plugs that a request ran.
    if (typeof argumentsText !== 'string' || check || request) return true;
    const modules = argumentsText.match(/\b[A-Z]\w*(?:\.[A-Z]\w*)*/g) ?? [];
    return modules.some((each) => ectoBuilderStructs.includes(each) || this.#reaching.has(nodeOf(each))) || this.#isInChangedTest(place);
  }

  #isInChangedTest(place: Place | null | undefined): boolean {
    const file = place && this.#files.get(place.path);
    if (!file) return this.#changedTests.size > 0;
    const around = file.units.filter(({ kind, lines: [first, last] }) => kind === 'test' && first <= place.line && place.line <= last);
    return (around.length > 0 ? around : file.units).some((unit) => this.#changedTests.has(unitNode(file, unit)));
  }

  /**
   * Returns the changed public functions that can reach one of `writers` but changed no row in the tests. `seen` are the functions that
   * were running when a row changed. Web modules never appear there, so their functions are listed only if no test can reach them.
   */
  untested(writers: readonly string[], seen: ReadonlySet<string>): readonly (Place & { readonly name: string })[] {
    const graph = this.#graph;
    const writing = graph.calls.to(writers.map(nodeOfName), (_, next) => !next.endsWith(' '));
    const tests = this.code.files.filter(({ path }) => this.tests.includes(path));
    const tested = graph.all.from(tests.flatMap((file) => file.units.map((unit) => unitNode(file, unit))));
    const touched = this.#touched();
    const found = this.code.files.flatMap((file) =>
      file.units.flatMap((unit) => {
        const node = unitNode(file, unit);
        if (unit.kind !== 'public' || !touched.has(node) || !writing.has(node) || graph.testing.has(unit.module)) return [];
        if (this.#isWeb(node) ? tested.has(node) : seen.has(nameOfNode(node))) return [];
        const arities = graph.modules.get(unit.module)?.functions.find(({ name }) => name === unit.name)?.arities ?? [];
        return arities.length > 0 ? [{ name: `${nameOfNode(node)}/${Math.max(...arities)}`, path: file.path, line: unit.lines[0] }] : [];
      }),
    );
    return found.filter(({ name }, index) => found.findIndex((other) => other.name === name) === index);
  }
}
