/** Builds the JSON output for format 1 answers: the legacy fields, plus the complete current reports under `decisions`. */
import { fullMeshLimit } from '../../core/libraries/erlang';
import { decide, selectedOptionOf } from '../decide/decide';
import { contradictionsIn } from '../decide/format1/contradictions';
import type { Format1 } from '../decide/format1/read';
import { allQuestions, answerText } from '../decide/situation';
import type { ConsideredOption, Situation } from '../decide/types';
import { capLabel } from '../evaluate/guarantee';
import { type Report, reportJson, titleOf } from './report';

/** The number of peers that HyParView keeps by default. */
const hyParViewPeerCount = 6;

export function format1Json(design: Format1, reports: readonly Report[]): object {
  const classes = reports.filter(({ decision }) => decision.situation.kind !== 'cluster');
  return {
    version: 1,
    answers: design,
    cluster: clusterJson(reports[0]?.decision.situation ?? {}),
    contradictions: contradictionsIn(design),
    classes: classes.map(classJson),
    traps: reports.flatMap(({ selected, evaluation }) => evaluation.gotchas.map((text) => ({ title: selected.name, text }))),
    code: reports.flatMap((report) =>
      report.code.files.map(({ path, text, what }) => ({
        ...(classes.includes(report) && { class: report.decision.situation.name }),
        path,
        content: text,
        what,
      })),
    ),
    decisions: reports.map(reportJson),
  };
}

function clusterJson({ nodes, network, regions }: Situation): object {
  const decision = decide({ kind: 'cluster', nodes, network, regions });
  const selected = selectedOptionOf(decision);
  const partisan = network === 'open' ? 'untrusted' : regions === true ? 'regions' : 'hyparview';
  const topologyOf = (option = ''): string =>
    ({ libcluster: 'full-mesh', partisan, ...(regions === true && { 'separate-clusters': 'regions' }) })[option] ?? option;
  return {
    topology: topologyOf(selected?.option),
    name: selected?.name,
    because: [selected?.why],
    ...(typeof nodes === 'number' && {
      nodes,
      meshConnections: (nodes * (nodes - 1)) / 2,
      hyparviewConnections: Math.floor((nodes * Math.min(hyParViewPeerCount, nodes - 1)) / 2),
    }),
    alternatives: decision.others.map(({ option, name, why, ruledOut }) => ({
      topology: topologyOf(option),
      name,
      when: why,
      ...(ruledOut && { veto: why }),
    })),
    migration: Number(nodes) > fullMeshLimit ? selected?.steps : [],
    security: selected && [...selected.steps, ...selected.watch].filter((text) => /cookie|TLS|certificate|epmd/.test(text)),
    open: decision.assumed.map(({ text, otherwise }) => `Assumed: ${text} ${otherwise}`),
    references: selected?.references,
  };
}

function classJson({ decision, selected, evaluation, code }: Report): object {
  const { situation, others, assumed, next } = decision;
  const { guarantee, references } = selected;
  const { plan, quorum } = evaluation;
  const runnerUp = others.find(({ option, ruledOut }) => !ruledOut && option !== selected.option);
  const level = evaluation.consistency.find(({ given }) => given);
  return {
    name: situation.name ?? titleOf(situation),
    context: allQuestions
      .filter(({ id }) => situation[id] !== undefined)
      .map((one) => ({ question: one.id, text: one.text, answer: answerText(one, situation[one.id]), source: 'answered' })),
    kept: situation.kept ?? [],
    ranked: evaluation.options.map(rankedJson),
    recommended: rankedJson(selected),
    ...(runnerUp && { runnerUp: rankedJson(runnerUp) }),
    because: evaluation.rationale,
    notes: selected.watch,
    open: next ? [{ question: next.id, text: next.text, why: next.help }] : [],
    sensitivity: assumed.map(({ question, text, otherwise }) => ({ question, answered: false, answer: text, sentence: otherwise })),
    option: {
      id: selected.option,
      name: selected.name,
      cap: guarantee.cap,
      libraries: code.dependencies.map(({ name, requirement }) => ({ name, version: requirement })),
      references,
    },
    consistency: {
      level: {
        id: guarantee.consistency,
        name: guarantee.consistency,
        readerSees: level?.meaning,
        cost: level?.cost,
        useWhen: level?.useWhen,
      },
      implementation: level?.implementation ?? guarantee.scope,
    },
    cap: `${capLabel(guarantee)}. ${guarantee.scope}`,
    ...(quorum.voters !== undefined && { quorum }),
    failureModes: evaluation.failures.map(({ when, result }) => ({ event: when, happens: result })),
    techniques: evaluation.design.map(({ label, text }) => ({ name: label, what: text })),
    plan: plan.implementation,
    operations: evaluation.operations?.text ?? '',
    testing: plan.testing,
    signals: plan.monitoring.map(({ signal, alert }) => ({ name: signal, read: signal, warn: alert })),
    migration: plan.implementation.filter((step) => !selected.steps.includes(step)),
    rollback: plan.rollback,
  };
}

function rankedJson({ option, name, guarantee, score, why, ruledOut }: ConsideredOption): object {
  return { option, name, cap: guarantee.cap, fit: score, why, vetoes: ruledOut ? [{ reason: why }] : [] };
}
