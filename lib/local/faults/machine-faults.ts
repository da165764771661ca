/** Faults of a machine that EC2 does not see. Each method throws if the instance is not running. */
export interface MachineFaults {
  /** Kills the software until the next boot. The agent survives on a simulated machine, but not on a real one. */
  kill(id: string): void | Promise<void>;
  /** Disconnects the machine from the network. */
  cutOff(id: string): void | Promise<void>;
  reconnect(id: string): void | Promise<void>;
  /** The IDs of the instances that are disconnected from the network. */
  cutOffNow(): readonly string[];
  /** Sets the use of the disk that holds the machine's data, and returns its mount point. Absent for real nodes. */
  fill?(id: string, percent: number): string;
  /**
   * Returns the host's process ID of a real node's init process, or `undefined` while the node is off. Absent for simulated
   * machines.
   */
  pidOf?(id: string): number | undefined;
}
