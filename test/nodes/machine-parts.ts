/** `.ci/slow` runs the slow suites in one part for each of these flavors. */
const FLAVORS = ['etcd', 'zookeeper', 'mysql', 'swarm', 'postgres'];

/** These suites run the examples of the flavor `cluster`. */
const EXAMPLES = /valkey|mongodb|nats|nomad|vault/;

/** PostgreSQL has too many suites for one part, so those of its archive and of its replicas have their own. */
const ARCHIVE = /postgres-(?:archive|damage|expiry|large)/;
const REPLICAS = /postgres-(?:members|stale)/;

/** CI runs this suite too, but without its aged cluster. */
export const ETCD_BACKUPS = 'backup.test.ts';

export const POSTGRES_PARTS = ['postgres', 'archive', 'replicas'];

export const MACHINE_PARTS = [...FLAVORS, 'archive', 'replicas', 'examples', 'other'];

/** The part that runs a slow suite, by its file's name. A suite that names several flavors belongs to `other`, which reads all of them. */
export const machinePartOf = (file: string): string => {
  if (file === ETCD_BACKUPS) return 'etcd';
  if (ARCHIVE.test(file)) return 'archive';
  if (REPLICAS.test(file)) return 'replicas';
  const [flavor, another] = FLAVORS.filter((name) => file.includes(name));
  if (flavor !== undefined && another === undefined) return flavor;
  return EXAMPLES.test(file) ? 'examples' : 'other';
};
