/** Log lines that show code or files missing from a release or its image. Under Mix, the same application runs. */
import { type KnownLine, likely } from '../log-line';

/** Modules that cluster libraries call, from applications that a release includes only on request. */
const optionalModules = ['mnesia', 'httpc', 'inets', 'crypto', 'public_key', 'xmerl_scan', 'compile', 'ra', 'ra_system', 'khepri'];
const optionalApplications = ['mnesia', 'inets', 'ssl', 'crypto', 'public_key', 'xmerl', 'sasl', 'ra', 'khepri', 'libcluster'];

export const incompleteReleaseLines: readonly KnownLine[] = [
  {
    origin: 'Horus: horus.erl',
    causes: ['erts-not-in-release'],
    forms: ['%{module: :erlang}', '#{module => erlang}'].map((details) => `horus_ex, :module_not_found, ${details}`),
  },
  {
    origin: 'OTP: error_handler.erl',
    causes: ['application-not-in-release'],
    forms: [
      ...optionalModules.map((module) => `module :${module} is not available`),
      ...optionalApplications.map((name) => `could not find application file: ${name}.app`),
      ...['create_schema', 'create_table', 'start', 'stop', 'system_info'].map((name) => `undef, [{:mnesia, :${name},`),
      ...['Cluster.Supervisor', 'DNSCluster'].map(
        (module) => `The module ${module} was given as a child to a supervisor but it does not exist`,
      ),
    ],
    suggests: () => [likely('application-not-in-release')],
  },
  {
    origin: 'OTP: pubkey_os_cacerts.erl',
    causes: ['ca-certificates-missing'],
    forms: ['enoent}…pubkey_os_cacerts', 'failed_load_cacerts', 'no_cacerts_found', 'pubkey_os_cacerts.conv_error_reason'],
  },
];
