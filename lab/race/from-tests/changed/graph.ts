/**
 * The project's call graph. A node is `Shop buy` for all arities of a function, `Shop @limit` for an attribute, and `Shop ` for the rest of
 * the module body, on which all its functions depend. Calls come from compiled code; sources add macros, attributes and tests.
 */
import type { CompiledFunction, CompiledModule, DynamicCall, ProjectCode, SourceFile, SourceUnit } from './code';
import { mayMatch } from './routes';

export const nodeOf = (module: string, name = '') => `${module} ${name}`;

export const moduleOfNode = (node: string) => node.slice(0, node.indexOf(' '));

/** Returns the graph node of a source unit. Code outside any module uses the file path as its module. */
export const unitNode = ({ path }: SourceFile, { module, name }: SourceUnit) => nodeOf(module || encodeURI(path), name);

export class Edges {
  readonly #forward = new Map<string, Set<string>>();
  readonly #backward = new Map<string, Set<string>>();

  add(from: string, to: string): void {
    this.#forward.set(from, (this.#forward.get(from) ?? new Set()).add(to));
    this.#backward.set(to, (this.#backward.get(to) ?? new Set()).add(from));
  }

  /** Returns `nodes` and every node reachable from them, along edges that `follows` accepts. */
  from(nodes: Iterable<string>, follows?: (known: string, next: string) => boolean): Set<string> {
    return transitiveClosure(this.#forward, nodes, follows);
  }

  /** Returns `nodes` and every node that can reach them. */
  to(nodes: Iterable<string>, follows?: (known: string, next: string) => boolean): Set<string> {
    return transitiveClosure(this.#backward, nodes, follows);
  }
}

function transitiveClosure(
  edges: ReadonlyMap<string, ReadonlySet<string>>,
  nodes: Iterable<string>,
  follows: (known: string, next: string) => boolean = () => true,
): Set<string> {
  const found = new Set(nodes);
  for (const known of found) for (const next of edges.get(known) ?? []) if (follows(known, next)) found.add(next);
  return found;
}

/** Returns the pseudo-node that has a path to every public function of the module. */
export const allFunctionsNode = (module: string) => nodeOf(module, '(whole)');
/** Returns the pseudo-node for the public functions that macros generate in the module, and for its protocol implementations. */
const generatedFunctionsNode = (module: string) => nodeOf(module, '(generated)');
/** Returns the pseudo-node for the functions that a call on an unknown module, such as `mod.run(x)`, may reach. */
const dynamicCallNode = ({ name, arity }: DynamicCall) => nodeOf('(any)', `${name ?? ''}/${arity ?? ''}`);
/** The pseudo-node for the code that any HTTP request may run: all routers and endpoints. */
const pipelinesNode = nodeOf('(any)', 'request');
/** The pseudo-node for a request with an unknown path, which may reach every route. */
const allRoutesNode = nodeOf('(any)', 'route');

const isRouterOrEndpoint = (module?: CompiledModule) => module?.kind === 'router' || module?.kind === 'endpoint';

/** Returns every module that `name` may refer to under the given aliases. */
export function expandAliases(name: string, module: string, aliases: SourceFile['names']['aliases']): readonly string[] {
  const found = new Set([name]);
  // Repeat, because an alias's target may itself start with an alias.
  for (let round = 0; round < 3; round++)
    for (const each of [...found])
      for (const [short, full] of aliases) if (each === short || each.startsWith(`${short}.`)) found.add(full + each.slice(short.length));
  return [...found].map((each) => each.replace(/^Elixir\./, '').replace('__MODULE__', module));
}

export class Graph {
  /** Static calls, and dependencies on the macros, attributes and module body that a function is compiled from. */
  readonly calls = new Edges();
  /** The edges of `calls`, plus possible calls through a variable, a library, a message or a request. */
  readonly all = new Edges();
  /**
   * The nodes that can affect any test without being called by it: application startup, migrations, code that attaches telemetry handlers,
   * test helpers, and modules named in a dependency's config.
   */
  readonly ambient: ReadonlySet<string>;
  readonly modules: ReadonlyMap<string, CompiledModule>;
  /** The nodes that appear in a current or former source file, as opposed to those that macros generate. */
  readonly written = new Set<string>();
  /** The modules that are defined in a `test/` directory or in an uncompiled `.exs` script. */
  readonly testing = new Set<string>();
  readonly #defined = new Set<string>();
  readonly #known: ReadonlySet<string>;
  readonly #routes: CompiledModule['routes'];
  readonly #quoted: SourceFile['names'];

  constructor(private readonly code: ProjectCode) {
    const { modules, files, former } = code;
    this.modules = new Map(modules.map((module) => [module.name, module]));
    this.#routes = modules.flatMap(({ routes }) => routes);
    this.#known = new Set([...this.modules.keys(), ...[...files, ...former].flatMap(({ units }) => units.map(({ module }) => module))]);
    this.#quoted = {
      aliases: files.flatMap(({ quoted }) => quoted.aliases),
      imports: files.flatMap(({ quoted, names, units }) =>
        quoted.imports.flatMap((name) =>
          [...new Set(units.map(({ module }) => module))].flatMap((module) => expandAliases(name, module, names.aliases)),
        ),
      ),
    };
    const compiledFiles = new Set(modules.map(({ path }) => path));
    for (const file of [...files, ...former])
      for (const unit of file.units) {
        const node = unitNode(file, unit);
        this.written.add(node);
        this.#defined.add(node);
        const isScript = !compiledFiles.has(file.path) && file.path.endsWith('.exs');
        if (isScript || /(?:^|\/)test\//.test(file.path.replace(/^lib\/.*|\/lib\/.*/, ''))) this.testing.add(moduleOfNode(node));
      }
    for (const { name, functions } of modules) for (const each of functions) this.#defined.add(nodeOf(name, each.name));

    for (const module of modules) this.#addModule(module);
    for (const file of files) this.#addFile(file);
    // Add edges from the old sources too: the change may have removed a callback, or an attribute that a macro read.
    for (const { units } of former)
      for (const { module, name, kind } of units) {
        if (kind === 'public') this.all.add(allFunctionsNode(module), nodeOf(module, name));
        if (kind === 'attribute' && !units.some((unit) => unit.module === module && unit.locals.includes(name)))
          this.#call(nodeOf(module), nodeOf(module, name));
      }
    for (const { modules: targets } of this.#routes) for (const target of targets) this.all.add(allRoutesNode, allFunctionsNode(target));
    this.all.add(allRoutesNode, pipelinesNode);
    for (const { key, modules: values } of code.configured) for (const value of values) this.#mention(nodeOf(key), value);
    this.ambient = this.#ambient();
  }

  isDefined(node: string): boolean {
    return this.#defined.has(node);
  }

  #ambient(): ReadonlySet<string> {
    const { modules, files, starts, configured } = this.code;
    const marked = modules.flatMap(({ name, functions }) =>
      this.testing.has(name) ? [] : functions.flatMap((each) => (each.isAmbient ? [nodeOf(name, each.name)] : [])),
    );
    const helpers = files.flatMap(({ path }) => (path.endsWith('test_helper.exs') ? [nodeOf(encodeURI(path))] : []));
    const given = nodeOf('(any)', 'dependency');
    for (const { isOwn, modules: values } of configured) if (!isOwn) for (const value of values) this.#mention(given, value);
    const begun = starts.map((module) => nodeOf(module, 'start'));
    // A supervisor lists its children without calling them, so add their startup callbacks.
    const children = [...this.all.from(begun)].filter(
      (node) => / (?:child_spec|start_link|init|handle_continue)$/.test(node) && this.modules.get(moduleOfNode(node))?.kind !== 'web',
    );
    const roots = [...begun, ...children, ...marked, ...helpers];
    return new Set([...this.calls.from(roots), ...this.all.from([given])]);
  }

  #call(from: string, to: string): void {
    this.calls.add(from, to);
    this.all.add(from, to);
  }

  /**
   * Adds edges for a module that is used as a value. Whoever receives the module may call any of its public functions. With `isWeak` (the
   * default for a struct), assumes calls only to macro-generated functions and those named in `atoms`, unless the module implements a
   * behaviour.
   */
  #mention(from: string, name: string, atoms: readonly string[] = [], isWeak = this.modules.get(name)?.kind === 'struct'): void {
    const module = this.modules.get(name);
    // Ignore a mention of a router or endpoint, unless it comes from another one. Every `~p` path mentions both without running them.
    if (isRouterOrEndpoint(module) && (moduleOfNode(from) === name || !isRouterOrEndpoint(this.modules.get(moduleOfNode(from))))) return;
    this.all.add(from, isWeak && !module?.hasBehaviour ? generatedFunctionsNode(name) : allFunctionsNode(name));
    for (const atom of atoms) if (this.#defined.has(nodeOf(name, atom.slice(1)))) this.all.add(from, nodeOf(name, atom.slice(1)));
  }

  #addModule(module: CompiledModule): void {
    const { name, implements: type } = module;
    this.all.add(allFunctionsNode(name), generatedFunctionsNode(name));
    this.all.add(generatedFunctionsNode(name), nodeOf(name));
    if (type !== null) this.all.add(generatedFunctionsNode(type), allFunctionsNode(name));
    if (isRouterOrEndpoint(module)) this.all.add(pipelinesNode, allFunctionsNode(name));
    // Normally a test is linked to a controller or LiveView by matching its request path against the routes. A router behind `forward` has
    // relative paths that cannot be matched, so link that router to all its controllers and LiveViews.
    const isForwarded = this.#routes.some(({ modules }) => modules.includes(name));
    const routed = new Set(module.routes.flatMap(({ modules }) => modules));
    if (isForwarded) for (const target of routed) this.all.add(allFunctionsNode(name), allFunctionsNode(target));
    // Endpoints and generated `__*` functions name the modules of their routes without running them, so add no edges to those modules.
    const looksUp = (each: CompiledFunction) => module.kind === 'endpoint' || each.name.startsWith('__');
    for (const each of module.functions) this.#addFunction(module, each, looksUp(each) ? routed : new Set());
  }

  #addFunction(module: CompiledModule, compiled: CompiledFunction, routed: ReadonlySet<string>): void {
    const { name, arities, calls, locals, mentions, atoms, applies, dynamic } = compiled;
    const node = nodeOf(module.name, name);
    const isWritten = this.written.has(node);
    const isWeb = module.kind === 'web' || isRouterOrEndpoint(module);
    this.#call(node, nodeOf(module.name));
    if (arities.length > 0) this.all.add(isWritten ? allFunctionsNode(module.name) : generatedFunctionsNode(module.name), node);
    if (!isWeb || (isWritten && !name.startsWith('handle_'))) for (const arity of arities) this.#export(node, name, arity);
    for (const local of locals) this.#call(node, nodeOf(module.name, local));
    for (const [target, called] of calls) if (!routed.has(target)) this.#call(node, nodeOf(target, called));
    for (const target of applies) this.all.add(node, allFunctionsNode(target));
    if (isWritten || !isWeb) for (const call of dynamic) this.all.add(node, dynamicCallNode(call));
    for (const target of mentions) {
      // Logger macros insert `__MODULE__`, so a self-reference in handwritten code does not imply calls to the whole module (`isWeak`).
      // Generated code, except `__*` functions, is assumed to pass the module to a library, which may call any function.
      if (target === module.name) this.#mention(node, target, atoms, isWritten || name.startsWith('__'));
      else if (!routed.has(target)) this.#mention(node, target, atoms);
    }
    for (const { isOwn, key, modules } of this.code.configured)
      if (isOwn && atoms.includes(key)) for (const value of modules) this.#mention(node, value);
  }

  #export(node: string, name: string, arity: number | null): void {
    for (const call of [
      { name, arity },
      { name, arity: null },
      { name: null, arity: null },
    ])
      this.all.add(dynamicCallNode(call), node);
  }

  #addFile(file: SourceFile): void {
    const read = new Set(file.units.flatMap(({ module, locals }) => locals.map((name) => nodeOf(module, name))));
    const resolved = new Map<string, readonly string[]>();
    const aliases = [...file.names.aliases, ...this.#quoted.aliases];
    const resolve = (name: string, module: string) => {
      const known = resolved.get(nodeOf(module, name));
      if (known) return known;
      const outer = module.split('.').map((_, index, parts) => `${parts.slice(0, index + 1).join('.')}.${name}`);
      const found = [...expandAliases(name, module, aliases), ...outer].filter((each) => this.#known.has(each));
      resolved.set(nodeOf(module, name), found);
      return found;
    };
    const imports = [...new Set([...file.names.imports, ...this.#quoted.imports])];
    for (const unit of file.units) {
      const node = unitNode(file, unit);
      const module = moduleOfNode(node);
      this.#call(node, nodeOf(module));
      // If no code in the module reads this attribute, assume that a macro does, and make the whole module depend on the attribute.
      if (unit.kind === 'attribute' && !read.has(node)) this.#call(nodeOf(module), node);
      if (!this.modules.has(module) && unit.kind !== 'test') {
        this.all.add(allFunctionsNode(module), node);
        if (unit.kind === 'public') for (let arity = 0; arity < 10; arity++) this.#export(node, unit.name, arity);
      }
      this.#addUnit(node, unit, (name) => resolve(name, unit.module), imports);
    }
    // A module that a macro defines, such as a protocol implementation, depends on all module bodies in its file.
    for (const { name, path } of this.code.modules)
      if (path === file.path && !file.units.some(({ module }) => module === name))
        for (const unit of file.units) if (unit.kind === 'body') this.#call(nodeOf(name), unitNode(file, unit));
  }

  #addUnit(node: string, unit: SourceUnit, resolve: (name: string) => readonly string[], imports: readonly string[]): void {
    const module = moduleOfNode(node);
    const isTesting = this.testing.has(module);
    // In a test module's body, an atom may name a local function: `setup :log_in`.
    const locals = isTesting && unit.kind === 'body' ? [...unit.locals, ...unit.atoms.map((atom) => atom.slice(1))] : unit.locals;
    const homes = [module, ...imports.flatMap(resolve)];
    const targets = [
      ...unit.calls.flatMap(([name, called]) => resolve(name).map((target) => nodeOf(target, called))),
      ...locals.flatMap((name) => homes.map((home) => nodeOf(home, name)).filter((each) => this.#defined.has(each))),
    ];
    for (const target of targets) this.#call(node, target);
    if (!isTesting) return;

    for (const call of unit.dynamic) this.all.add(node, dynamicCallNode(call));
    for (const target of unit.mentions.flatMap(resolve)) this.#mention(node, target, unit.atoms);
    if (targets.some((target) => isRouterOrEndpoint(this.modules.get(moduleOfNode(target))) && / (?:call|url)$/.test(target)))
      this.all.add(node, allRoutesNode);
    for (const { path, isSure } of unit.requests) {
      const routes = path === null ? [] : this.#routes.filter((route) => (path === 'form' ? route.takesForms : mayMatch(route.path, path)));
      // A definite request that matches no route may reach any route, because a plug can rewrite the path.
      if (routes.length > 0 || isSure) this.all.add(node, routes.length > 0 ? pipelinesNode : allRoutesNode);
      for (const target of routes.flatMap(({ modules }) => modules)) this.all.add(node, allFunctionsNode(target));
    }
  }
}
