import type { TestContext } from 'node:test';
import { startDynalite, startMinio } from '../support/aws';
import { startEtcd } from '../support/etcd';
import { startPostgres } from '../support/postgres';
import { startRedis } from '../support/redis';

/** Starts a scratch server for each client library among `applications`, until the test ends. Returns their addresses. */
export async function startServers(t: TestContext, applications: readonly string[], withReplica = false): Promise<NodeJS.ProcessEnv> {
  const env: NodeJS.ProcessEnv = {};
  if (applications.includes('postgrex')) {
    const postgres = await startPostgres({ max_connections: '200' });
    t.after(() => postgres.stop());
    const { PGUSER, PGPASSWORD, PGHOST, PGPORT } = postgres.env;
    env.DATABASE_URL = `postgres://${PGUSER}:${PGPASSWORD}@${PGHOST}:${PGPORT}/shop`;
    if (withReplica) {
      const replica = await startPostgres({ max_connections: '200' }, postgres);
      t.after(() => replica.stop());
      env.REPLICA_DATABASE_URL = `postgres://${PGUSER}:${PGPASSWORD}@${PGHOST}:${replica.env.PGPORT}/shop`;
    }
  }
  if (applications.includes('redix')) {
    const redis = await startRedis();
    t.after(() => redis.stop());
    env.REDIS_URL = `redis://127.0.0.1:${redis.port}`;
  }
  if (applications.includes('eetcd')) {
    const etcd = await startEtcd();
    t.after(() => etcd.stop());
    env.ETCD_URL = etcd.url;
  }
  if (applications.includes('ex_aws_s3')) {
    const minio = await startMinio();
    t.after(() => minio.stop());
    env.S3_PORT = `${minio.port}`;
  }
  if (applications.includes('ex_aws_dynamo')) {
    const dynalite = await startDynalite();
    t.after(() => dynalite.stop());
    env.DYNAMODB_PORT = `${dynalite.port}`;
  }
  return env;
}

/** The flags that let a drill reach those servers. The lab opens PostgreSQL by itself. */
export function storeFlags({ REDIS_URL, ETCD_URL, S3_PORT, DYNAMODB_PORT }: NodeJS.ProcessEnv): readonly string[] {
  const ports = [REDIS_URL, ETCD_URL, S3_PORT, DYNAMODB_PORT].flatMap((address) => address?.match(/\d+$/) ?? []);
  return ports.map((port) => `--allow-host=127.0.0.1:${port}`);
}
