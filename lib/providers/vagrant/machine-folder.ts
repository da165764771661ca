import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import * as z from 'zod';

/** The Vagrantfile is the same for every machine and reads its values as JSON, so no property of a document becomes Ruby. */
const VAGRANTFILE = `require 'json'
machine = JSON.parse(File.read(File.join(__dir__, 'machine.json')))

Vagrant.configure('2') do |config|
  config.vm.box = machine['box']
  config.vm.box_version = machine['boxVersion'] if machine['boxVersion']
  config.vm.box_check_update = false
  config.vm.synced_folder '.', '/vagrant', disabled: true
  config.vm.network 'private_network', ip: machine['address'] if machine['address']
  %w[virtualbox libvirt parallels vmware_desktop].each do |name|
    config.vm.provider name do |provider|
      provider.cpus = machine['cpus']
      provider.memory = machine['memory']
    end
  end
end
`;

export interface MachineSettings {
  readonly box: string;
  readonly boxVersion: string | undefined;
  readonly address: string | undefined;
  readonly cpus: number;
  readonly memory: number;
}

const launchSchema = z.object({
  tags: z.record(z.string(), z.string()),
  init: z.string(),
  address: z.string().optional(),
  provider: z.string().optional(),
});

export type MachineLaunch = z.infer<typeof launchSchema>;

const NAME = /^i-x[0-9a-f]{16}$/;

export const isMachineName = (name: string): boolean => NAME.test(name);

/** The names of the machines in a provider's folder. Each has a folder of that name until Vagrant says that its VM does not exist. */
export const machineNames = (directory: string): readonly string[] =>
  existsSync(directory) ? readdirSync(directory).filter(isMachineName) : [];

/** Creates a machine's folder atomically, with its tags, before anything is started. */
export function createMachineFolder(folder: string, settings: MachineSettings, launch: MachineLaunch): void {
  const draft = beside(folder, 'new');
  mkdirSync(draft, { recursive: true, mode: 0o700 });
  const files = {
    Vagrantfile: VAGRANTFILE,
    'machine.json': JSON.stringify(settings),
    'launch.json': JSON.stringify(launch),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(draft, name), text, { flush: true });
  renameSync(draft, folder);
}

export function readMachineLaunch(folder: string): MachineLaunch {
  const file = join(folder, 'launch.json');
  try {
    return launchSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch (cause) {
    throw new Error(`"${file}" is damaged; run "vagrant destroy" in its folder, and remove the folder`, {
      cause,
    });
  }
}

/** Removes a machine's folder atomically, so that no listing sees a part of it. */
export function removeMachineFolder(folder: string): void {
  if (!existsSync(folder)) return;
  const old = beside(folder, 'old');
  rmSync(old, { recursive: true, force: true });
  renameSync(folder, old);
  rmSync(old, { recursive: true, force: true });
}

const beside = (folder: string, suffix: string): string =>
  join(dirname(folder), `.${basename(folder)}.${suffix}`);
