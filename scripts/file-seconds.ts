/** A reporter for vitest: prints how long each file took, with the time for its labs, the longest first. */
import type { Reporter, TestModule } from 'vitest/node';

export default class FileSeconds implements Reporter {
  onTestRunEnd(files: readonly TestModule[]): void {
    const rows = files
      .map((file) => ({ file, seconds: Math.round(file.diagnostic().duration / 1000) }))
      .toSorted((a, b) => b.seconds - a.seconds);
    const lines = rows.map(
      ({ file, seconds }) => `${String(seconds).padStart(6)} s  ${file.state().padEnd(7)}  ${file.relativeModuleId}`,
    );
    const sum = rows.reduce((total, { seconds }) => total + seconds, 0);
    console.log(
      `\n${lines.join('\n')}\n${String(sum).padStart(6)} s  in ${rows.length} files, some of them side by side`,
    );
  }
}
