/** The recipes of the option `key-value`. */

import { expiringLock } from '../lock/recipes';
import { moduleRecipe, noRenewableLockMessage, type Recipe, type Recipes } from '../recipe';
import keyValueFiles from './files.ex';
import keyValueLock from './lock.ex';
import keyValueRecords from './records.ex';

function awsRecipe(template: string, what: string, service: string): Recipe {
  return {
    ...moduleRecipe(template, what, service),
    notes: [
      'ExAws needs a region, credentials, an HTTP client and a JSON library: set them up as its README says.',
      `Create the ${service === 'ex_aws_s3' ? 'S3 bucket' : 'DynamoDB table'} that \`MyApp.Thing\` names, and let those credentials read and write it.`,
    ],
  };
}

export const recipes: Recipes = {
  renewed: noRenewableLockMessage,
  files: awsRecipe(keyValueFiles, 'Links to upload and to download.', 'ex_aws_s3'),
  lock: expiringLock(awsRecipe(keyValueLock, 'A per-key lock.', 'ex_aws_dynamo')),
  leader: expiringLock(awsRecipe(keyValueLock, 'Runs the work under a lock.', 'ex_aws_dynamo')),
  other: awsRecipe(keyValueRecords, 'Optimistic locking: rejects saves based on a stale version.', 'ex_aws_dynamo'),
};
