/** Loads the lab, which is a bundle of its own so that other commands start without it. Import only types from `lab` elsewhere. */

import { createRequire } from 'node:module';
import path from 'node:path';
import { type Audience, setAudience, withCommandsFor } from '../../../core/lab/advice';
import { maskValues } from '../../../core/text/mask';
import { addSecretValues, setSecretValues } from '../../../core/text/mask-values';
import { secretValuesOf } from '../../../host/secret-values';
import type * as Lab from '../../../lab/index';
import { Failure } from '../failure';
import type { Host } from '../terminal/host';

/**
 * Loads the lab and calls `use` with it. From then on, both bundles mask the values of secret variables, and the secrets that the lab
 * finds, and word their advice for `audience`. Rethrows a `LabError` as a `Failure`, which gives exit status 2.
 */
export async function withLab<T>(
  host: Pick<Host, 'bundles' | 'env'>,
  audience: Audience,
  use: (lab: typeof Lab) => Promise<T>,
): Promise<T> {
  const bundle = path.join(host.bundles, 'lab.js');
  const lab: typeof Lab = createRequire(bundle)(bundle);
  const secrets = secretValuesOf(host.env);
  setSecretValues(secrets);
  lab.setSecretValues(secrets, addSecretValues);
  setAudience(audience);
  lab.setAudience(audience);
  try {
    return await use(lab);
  } catch (error) {
    if (error instanceof lab.LabError) throw new Failure(maskValues(error.message));
    // The parser of arguments serves all commands, and names a flag in a code span.
    throw error instanceof Failure ? new Failure(withCommandsFor(audience, error.message)) : error;
  } finally {
    setAudience();
    lab.setAudience();
  }
}
