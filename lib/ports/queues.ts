/** Users' SQS queues, by URL. */
export interface QueueDepthReader {
  /**
   * The approximate number of waiting and in-flight messages.
   * @throws {RefusedError} when the control plane may not read the queue.
   * @throws {NotFoundError} {ThrottledError} {UnansweredError}
   */
  messages(queueUrl: string): Promise<number>;
}
