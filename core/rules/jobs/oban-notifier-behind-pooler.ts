import { enginesWithoutPostgres } from '../../libraries/oban';
import { compareVersions } from '../../libraries/versions';
import { coverageOf } from '../../lint/coverage';
import type { Rule } from '../../lint/rule';
import { productionSettingsOf } from '../../project/config';
import { type ConfigEntry, type ProjectFacts, versionOf } from '../../project/project';
import { unconditionalStartFlagsIn } from '../../project/topologies';
import { hasCrontab, isSetting, moduleOfSetting } from './analysis/oban';
import { poolerOf } from './analysis/oban-pooler';

export default {
  id: 'oban-notifier-behind-pooler',
  summary: 'Oban uses Postgres notifications, which a transaction pooler does not deliver.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: '`Oban.Notifiers.PG` needs connected nodes, and the code does not show that every deployment connects them.',
  triggers: { words: ['repo'], pattern: /\bqueues\b|\bOban\b/ },

  *check(file, { project }) {
    if (!project?.dependencies.has('oban') || coverageOf(project, 'oban') === 'incompatible') return;
    for (const entry of productionSettingsOf(project.config)) {
      if (entry.path !== file.path || !isSetting('repo')(entry)) continue;
      const settings = productionSettingsOf(project.config).filter((other) => other.app === entry.app && other.keys[0] === entry.keys[0]);
      const pooled = poolerOf(project, moduleOfSetting(entry.evaluated));
      if (!pooled || !settings.some(({ keys }) => keys[1] === 'queues') || hasOtherNotifier(settings)) continue;
      const crontab = compareVersions(versionOf(project, 'oban') ?? '0', '2.23.1') < 0 ? settings.find(hasCrontab) : undefined;
      const isConnected = nodesAlwaysConnect(project);
      yield {
        range: entry.value.range,
        message: `${pooled.isNamed ? 'Oban behind a pooler (`prepare: :unnamed`)' : 'If `prepare: :unnamed` means a pooler, Oban'} gets no LISTEN/NOTIFY: nodes miss cancelled jobs and paused queues. ${isConnected ? 'Set `notifier: Oban.Notifiers.PG`.' : 'Give Oban a repo that bypasses the pooler.'}`,
        related: [
          { message: 'This setting is usual for a transaction pooler.', path: pooled.path, range: pooled.range },
          ...(crontab ? [{ message: twoLeadersMessage, path: crontab.path, range: crontab.value.range }] : []),
        ],
      };
    }
  },
} satisfies Rule;

const twoLeadersMessage =
  'With or without a pooler, Oban before 2.23.1 can keep two leaders, which insert each cron job twice. Upgrade Oban.';

/** Matches signs of a cluster that do not imply that the nodes are connected. */
const nonConnectingSigns = /^(?:-name|RELEASE_DISTRIBUTION=name|\d+ replicas)$/;

function nodesAlwaysConnect({ signs, code }: ProjectFacts): boolean {
  const starts = code.gather([/Supervisor/], unconditionalStartFlagsIn);
  return signs.some(({ what }) => !nonConnectingSigns.test(what)) && (starts.length === 0 || starts.includes(true));
}

/** Whether a notifier other than Postgres may be in use, either set explicitly or as the engine's default. */
function hasOtherNotifier(settings: readonly ConfigEntry[]): boolean {
  const [notifiers = [], engines = []] = ['notifier', 'engine'].map((name) =>
    settings.filter(isSetting(name)).map(({ evaluated }) => moduleOfSetting(evaluated)),
  );
  if (notifiers.length > 0) return notifiers.some((notifier) => notifier !== 'Oban.Notifiers.Postgres');
  return engines.some((engine) => engine === undefined || enginesWithoutPostgres.includes(engine));
}
