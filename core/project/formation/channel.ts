/** Checks that the channel on which libcluster_postgres nodes announce themselves is valid in PostgreSQL. */
import { postgresChannel } from '../../libraries/libcluster';
import { literalOf } from '../platforms/values';
import { isDependencyOlderThan, isUnreleased } from '../project';
import { type CheckContext, type ManualCheck, type Problem, placeOf, relatedLocation, rpcCommandFor } from './problem';

const { strategy, option: key, limit, quotedSince } = postgresChannel;

/** Matches channel names that `NOTIFY` accepts unquoted and does not case-fold. */
const plainIdentifier = /^[a-z_][a-z\d_$]*$/;

export function* checkPostgresChannel(subject: CheckContext): Iterable<Problem | ManualCheck> {
  const { project, node, dialers } = subject;
  for (const dialer of dialers.filter(({ site }) => site.module === strategy && node.distribution.value !== 'none')) {
    const { site } = dialer;
    const option = site.options[key];
    if (!option && (site.isOpen || !site.topology?.config) && project.code.mentions(key)) continue;
    const isUnquoted =
      isDependencyOlderThan(project, postgresChannel.package, quotedSince) && !isUnreleased(project, postgresChannel.package);
    // Without a lock file, `~> 0.1` could also resolve to a version that quotes the channel.
    const isLocked = project.dependencies.get(postgresChannel.package)?.locked !== undefined;
    const channel = option ? literalOf(dialer.option(key) ?? []) : literalOf(node.cookieText)?.replace(/\W/g, '_');
    const isLong = channel !== undefined && channel.length > limit;
    if (channel && (isLong || (isUnquoted && isLocked && !plainIdentifier.test(channel)))) {
      const what = option ? `\`${key}\`` : 'the cookie, the default channel,';
      yield {
        id: 'invalid-channel',
        message: `Invalid PostgreSQL channel: ${what} is ${isLong ? `longer than ${limit} bytes` : 'not a lower-case identifier'}, so no node finds another. Set \`${key}: "cluster"\`.`,
        place: placeOf(option ?? site),
        others: option
          ? relatedLocation(
              site,
              isLong ? 'This strategy listens on the channel.' : `Before ${quotedSince} this strategy does not quote the channel.`,
            )
          : relatedLocation(node.cookie.place, 'The cookie is set here.'),
      };
    } else if (!option && channel === undefined && (isUnquoted || node.cookie.value !== 'build')) {
      const form = isUnquoted
        ? `, and before libcluster_postgres ${quotedSince} no capital letter, unlike a cookie of \`mix release\``
        : '';
      yield {
        id: 'channel-from-cookie',
        message: `Without \`${key}\` the cookie is the PostgreSQL channel. It may have at most ${limit} bytes${form}. Otherwise no node finds another.`,
        place: placeOf(site),
        confirm: { command: rpcCommandFor(node, 'Node.list()'), expect: 'It lists the other nodes.' },
      };
    }
  }
}
