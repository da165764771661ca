/** Each release has a folder in `test/infra/released`. `docs/start/upgrade.md` lists their commits. */
export const RELEASES = [
  '0.1.0',
  '0.2.0',
  '0.3.0',
  '0.4.0',
  '0.5.0',
  '0.6.0',
  '0.7.0',
  '0.8.0',
  '0.9.0',
  '0.10.0',
  '0.11.0',
  '0.12.0',
  '0.13.0',
] as const;

export type ReleaseName = (typeof RELEASES)[number];

export const LATEST_RELEASE: ReleaseName = '0.13.0';
