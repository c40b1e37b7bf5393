/** Requests to AWS. */
import type { LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = [['ExAws', 'asks another system', 'request', { idempotent: true }]];

export const packages: Packages = {
  ex_aws_dynamo: { requirement: '~> 4.2', service: 'store' },
  ex_aws_s3: { requirement: '~> 2.4', service: 'store' },
};
