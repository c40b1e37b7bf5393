/** Lints one file of a workspace, given its text, settings and project. */
import { type FileFacts, onceFor } from '../elixir/facts';
import { elixirProblemOf, looksBroken } from '../elixir/problem';
import { noteRead } from '../incremental/reads';
import type { GateContext } from '../lint/gate/gate';
import { isEnabled, type LintOptions, type LintResult, lint, lintManifest, lintProject, type ProjectResult } from '../lint/linter';
import { applicableRulesIn, createManifestPrefilter, createPrefilter } from '../lint/prefilter';
import type { RelatedPlace, Rule } from '../lint/rule';
import { withClusterSetting } from '../project/evidence';
import { manifestFacts } from '../project/manifests';
import { manifestProblemOf } from '../project/problem';
import type { ProjectFacts } from '../project/project';
import { codeOf, staysInCells } from '../text/livebook';
import type { ReadProblem } from '../text/problem';
import type { ProjectTexts } from './projects';
import type { FileSettings } from './workspace';

/** A file's text and its lint result. */
export interface LintedFile {
  readonly settings: FileSettings;
  readonly text: string;
  readonly result: LintResult;
  /** The project facts that the file was linted with. */
  readonly project?: ProjectFacts;
  /** Returns the file's IR, parsing it now if no rule needed it. */
  facts(): FileFacts;
  /** The context in which the gate checks this file's edits. */
  readonly gate: GateContext;
}

export interface LintInputs extends Pick<LintOptions, 'expandFor'> {
  /** Without it, rules cannot conclude that something is missing from the project. */
  readonly project?: ProjectFacts | undefined;
  /** The rules to run, if `Linter.candidates` has been asked already. */
  readonly candidates?: readonly Rule[] | undefined;
  /** The project at the commit of `--changed-since`. */
  readonly previous?: ProjectFacts | undefined;
}

export interface Linter {
  /** Returns the enabled rules that may report on the text. If there are none, it need not be linted. */
  candidates(settings: FileSettings, text: string, project?: ProjectFacts, expandFor?: LintOptions['expandFor']): readonly Rule[];
  /** Lints a text as the file's content, whether current or after a fix. */
  lint(settings: FileSettings, text: string, inputs?: LintInputs): LintedFile;
  /** Whether a text cannot be parsed in full. */
  isBroken(settings: FileSettings, text: string): boolean;
  /**
   * Returns the syntax error or limit that prevents a full analysis. With `quickly`, Elixir is parsed only if its delimiters do not match.
   */
  problemOf(settings: FileSettings, text: string, quickly?: boolean): ReadProblem | undefined;
}

const emptyResult: LintResult = { findings: [], suppressed: [], failures: [], settled: [], isSkipped: true };

/** Applies the configured `cluster` setting to the project, and records a cache dependency on the inputs of its facts. */
function readProjectAsConfigured(project: ProjectFacts, cluster: boolean | undefined): ProjectFacts {
  noteRead(project.read);
  return withClusterSetting(project, cluster);
}

export function createLinter(rules: readonly Rule[], { projects }: { readonly projects: ProjectTexts }): Linter {
  const prefilters = { elixir: createPrefilter(rules), manifest: createManifestPrefilter(rules) };

  const candidates: Linter['candidates'] = ({ root, path, subject, levelOf, isConfigured, cluster }, written, found, expandFor) => {
    const text = codeOf(path, written);
    const project = found && readProjectAsConfigured(found, cluster);
    const isOn = (rule: Rule): boolean => isEnabled(rule, { levelOf, isConfigured });
    if (!subject || !rules.some(isOn)) return [];
    const triggered = prefilters[subject](text);
    if (subject !== 'elixir') return triggered.filter(isOn);
    const applicable = applicableRulesIn(project, projects.sourceOf(root, path, text), triggered, expandFor !== undefined);
    return (expandFor ? rules.filter((rule) => applicable.includes(rule) || expandFor.has(rule.id)) : applicable).filter(isOn);
  };

  /** Runs the project-level rules once per project state. */
  const projectResultOf = onceFor((project: ProjectFacts): ProjectResult => lintProject(project, rules));

  function lintManifestAt(
    { root = '', path, cluster }: FileSettings,
    text: string,
    project: ProjectFacts | undefined,
    options: LintOptions,
  ): LintResult {
    // `text` may differ from the version that the project has read. If so, rebuild the project's facts with it.
    const current = projects.textOf(root, path) === text ? project : project && projects.withText(root, path, text);
    const answer = current && projectResultOf(withClusterSetting(current, cluster));
    const result = lintManifest({ path, text }, answer, options);
    const all = [...result.failures, ...(answer?.failures ?? [])];
    return { ...result, failures: all.filter(({ isDepth }) => !isDepth), depths: all.filter(({ isDepth }) => isDepth) };
  }

  const factsOf = ({ subject, root, path }: FileSettings, text: string): FileFacts =>
    subject === 'manifest' ? manifestFacts(path, text) : projects.sourceOf(root, path, codeOf(path, text)).facts();

  return {
    candidates,
    isBroken: (settings, text) => factsOf(settings, text).broken,
    problemOf(settings, text, quickly = false) {
      if (settings.subject !== 'elixir') return settings.subject && manifestProblemOf(settings.path, text);
      return quickly && !looksBroken(codeOf(settings.path, text)) ? undefined : elixirProblemOf(factsOf(settings, text));
    },
    lint(settings, text, { project: found, candidates: given, previous, expandFor } = {}) {
      const applicable = given ?? candidates(settings, text, found, expandFor);
      const { subject, rpcWrappers, levelOf, isConfigured, strict, cluster } = settings;
      const project = found && readProjectAsConfigured(found, cluster);
      const facts = () => factsOf(settings, text);
      const context = { rpcWrappers, ...(project && { project }), ...(previous && { previous }) };
      const sources = { of: (path: string, code: string) => projects.sourceOf(settings.root, path, code) };
      const options: LintOptions = { rules, context, sources, levelOf, isConfigured, strict, cluster, expandFor };
      const gate = { options, sources };
      const linted = { settings, text, facts, gate, ...(project && { project }) };
      if (applicable.length === 0) return { ...linted, result: emptyResult };
      const result =
        subject === 'manifest' ? lintManifestAt(settings, text, project, options) : lint(facts(), { ...options, candidates: applicable });
      const markIfIgnored = (place: RelatedPlace): RelatedPlace =>
        place.path !== undefined && project?.ignored.has(place.path) ? { ...place, isIgnored: true } : place;
      const findings = result.findings.map(({ fix, ...finding }) => ({
        ...finding,
        ...(finding.related && { related: finding.related.map(markIfIgnored) }),
        ...(fix && staysInCells(settings.path, text, fix.edits) && { fix }),
      }));
      return { ...linted, gate: { ...gate, known: new Map([[settings.path, findings]]) }, result: { ...result, findings } };
    },
  };
}
